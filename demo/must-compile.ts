/** Exits with 0 if the demo has to compile, for which the launcher then installs Go. Otherwise with 1. */

import { mustCompile } from './demo-bundle.ts';

process.exitCode = (await mustCompile()) ? 0 : 1;
