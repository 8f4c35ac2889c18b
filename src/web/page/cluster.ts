/** A live cluster: keeps the server's view and draws it, at most once a frame. */

import { applyChange } from '../apply-change.ts';
import type { Change, FullView, View } from '../view.ts';
import { openDrill } from './drill.ts';
import { showHosts } from './hosts.ts';
import { announce, newsOf } from './news.ts';
import { showRecordings } from './recordings.ts';
import { listen } from './stream.ts';
import { showFreshness, showSummary } from './summary.ts';
import { showVitals } from './vitals.ts';

export function followCluster(initial: FullView): void {
  // The cookie has the token now: keep it out of the history and off shared screens.
  history.replaceState(null, '', '/');
  const showDrill = openDrill();
  let { view } = initial;
  let drawn: View | undefined;
  let aheadMs = initial.nowMs - performance.now();
  let lost: string | undefined;
  let requested = false;

  function take(change: Change): void {
    if (change.kind === 'view' || change.kind === 'beat') aheadMs = change.nowMs - performance.now();
    const before = view;
    view = applyChange(view, change);
    announce(newsOf(before, view));
    if (requested) return;
    requested = true;
    requestAnimationFrame(draw);
  }

  /** Only what has changed. */
  function draw(): void {
    requested = false;
    const { status, drill, poll, recordings, cluster, vitals } = view;
    if (drawn === undefined || status !== drawn.status) showSummary(status);
    if (status !== undefined && (status !== drawn?.status || drill !== drawn.drill)) showHosts(status, drill?.victims ?? {});
    if (drill !== undefined && drill !== drawn?.drill) showDrill(drill);
    if (recordings !== drawn?.recordings) showRecordings(recordings, cluster);
    if (status && vitals && (status !== drawn?.status || vitals !== drawn.vitals)) showVitals(status, vitals);
    if (poll !== drawn?.poll) showAge();
    drawn = view;
  }

  function showAge(): void {
    showFreshness(view.poll, performance.now() + aheadMs, lost);
  }

  draw();
  setInterval(showAge, 1000);
  listen(take, (reason) => {
    if (lost === reason) return;
    announce([reason ?? 'connected to the dashboard again']);
    lost = reason;
    showAge();
  });
}
