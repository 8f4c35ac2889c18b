/** Budgets of drills in tests. */

/** In milliseconds, for a small, shared computer. bench/ measures the speed; tests only detect outages that must never happen. */
export const relaxedBudgets = {
  'new-connections': 10_000,
  'linearizable-reads': 20_000,
  writes: 20_000,
  'reused-connection': 20_000,
  watch: 30_000,
  kubelet: 60_000,
  recover: 300_000,
};
