/** Splits a list whose length depends on the cluster, so that no command line grows with it. */

/** `chunks([1, 2, 3], 2)` → `[[1, 2], [3]]`. */
export function chunks<T>(items: readonly T[], size: number): readonly (readonly T[])[] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, index) => items.slice(index * size, (index + 1) * size));
}
