/** The files of the matrix, as patterns. `npm test` runs a short version of those in test/lab. */

export const matrixFiles = ['test/matrix/**/*.test.ts', 'test/lab/{bad-hosts,life,readme}.test.ts'];
