/** YAML for trivet care, which loads the library only once it has a kubeconfig to read. */

import { Failure } from '../model/failure.ts';

/** As kubectl, it ignores further documents. Throws KUBERNETES with the number of a line, and never quotes it: it may be a key. */
export async function readFirstDocument(text: string, path: string): Promise<unknown> {
  const { parseAllDocuments } = await import('yaml');
  const [document] = parseAllDocuments(text, { logLevel: 'silent' });
  const [error] = document?.errors ?? [];
  if (error === undefined) return document?.toJS();
  throw new Failure('KUBERNETES', `line ${error.linePos?.[0].line} of ${path} is not valid YAML`, {
    remedy: `kubectl config view --kubeconfig ${path}`,
  });
}
