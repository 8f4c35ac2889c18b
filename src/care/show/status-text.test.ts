import { describe, expect, it } from 'vitest';
import { exampleNow, exampleStatus } from '../../../test/care/example-status.ts';
import { expectGolden } from '../../../test/contract/golden-file.ts';
import { ago, careStatusText } from './status-text.ts';

describe('careStatusText', () => {
  it('shows the state of each backend with its time and reason, and the last changes', () => {
    expectGolden('care/status.txt', careStatusText(exampleStatus, exampleNow));
  });

  it('reports missing backends, a table that was not applied, and failing discovery, with the next command', () => {
    const text = careStatusText(
      {
        ...exampleStatus,
        table: 'reject',
        applies: { done: 0, failed: 3, trouble: 'nft: Operation\nnot permitted' },
        discovery: { kind: 'failing', why: '403', remedy: 'kubectl create role', lastSuccess: exampleStatus.since },
        changes: [],
      },
      exampleNow,
    );
    expect(text).toContain('10.103.97.2:6443  refuses new connections: no backend is available, 1 of 3 backends UP');
    expect(text).toContain('  not applied  nft: Operation not permitted');
    expect(text).toContain('  discovery   failing: 403 (last update 3 d ago)\n              → kubectl create role');
    expect(text).toContain('no changes yet');
  });

  it('removes control characters from texts of servers', () => {
    const [backend] = exampleStatus.backends;
    const backends = backend === undefined ? [] : [{ ...backend, why: '\u001b[2Jgone\r\nx' }];
    expect(careStatusText({ ...exampleStatus, backends }, exampleNow)).toContain(' [2Jgone x\n');
  });
});

describe('ago', () => {
  it('shows the age as one number, and nothing for a time in the future', () => {
    const texts = [-5, 0.4, 12.7, 150, 7300, 200_000].map((seconds) =>
      ago(new Date(exampleNow - seconds * 1000).toISOString(), exampleNow),
    );
    expect(texts).toEqual(['0.0 s', '0.4 s', '12 s', '2 min', '2 h', '2 d']);
  });
});
