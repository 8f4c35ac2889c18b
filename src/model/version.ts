/** The version of trivet. A test compares it with package.json. */

export const version = '0.3.0';
