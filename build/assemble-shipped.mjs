/** Shipped as executable/assemble.mjs: `node assemble.mjs DIRECTORY [NODE]` builds DIRECTORY/trivet from the parts beside it. */
import { join } from 'node:path';
import { assemble } from './assemble.mjs';

await assemble(import.meta.dirname, join(process.argv[2] ?? '.', 'trivet'), undefined, process.argv[3]);
