/** Lets hosts begin their changes in order: the first one alone, then several at once. */

export interface Place {
  /** Resolves once the host may change. A host that has nothing to change never calls it. */
  readonly enter: () => Promise<void>;
  readonly leave: () => void;
}

/** Returns a function that hands out the next place. Every place must be left. */
export function turnQueue(atOnce: number): () => Place {
  const changing = new Set<Promise<void>>();
  let allowed = 1;
  let last: Promise<unknown> = Promise.resolve();
  return () => {
    const before = last;
    const passed = Promise.withResolvers<void>();
    const left = Promise.withResolvers<void>();
    last = Promise.all([before, passed.promise]);
    let entered: Promise<void> | undefined;
    const wait = async (): Promise<void> => {
      await before;
      while (changing.size >= allowed) await Promise.race(changing);
      changing.add(left.promise);
      passed.resolve();
    };
    return {
      enter: () => (entered ??= wait()),
      leave: () => {
        if (changing.delete(left.promise)) allowed = atOnce;
        passed.resolve();
        left.resolve();
      },
    };
  };
}
