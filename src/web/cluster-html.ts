/** The page of a live cluster, and of a drill while it runs. */

import { performance } from 'node:perf_hooks';
import { escapeHtml, pageHtml, pagePolicy, timeTools } from './page-html.ts';
import type { View } from './view.ts';

/** May connect to its own server. As a header it also forbids to embed the page. */
const policy = pagePolicy(`connect-src 'self'; `);
export const clusterPolicy = `${policy}; frame-ancestors 'none'`;

export function clusterHtml(view: View): string {
  const body = `<a class="skip" href="#hosts">skip to hosts</a>
<header>
<h1>${escapeHtml(view.cluster)} <small>${escapeHtml(view.scheme)}</small></h1>
<p id="health" class="verdict"></p>
<p id="freshness" class="quiet"></p>
<p id="news" role="status" aria-live="polite">no change since this page was opened</p>
</header>
<noscript><p>This page needs JavaScript. In a terminal, use: trivet status</p></noscript>
<main>
<section id="problems" aria-labelledby="problems-title" hidden><h2 id="problems-title">Problems</h2><ul></ul></section>
<section id="summary" aria-label="endpoint, etcd and leaders"><dl></dl></section>
<section id="hosts" aria-labelledby="hosts-title" tabindex="-1"><h2 id="hosts-title">Hosts</h2><ul class="cards"></ul></section>
<section id="drill" aria-labelledby="drill-title" hidden>
<h2 id="drill-title"></h2>
<p id="drill-state" class="quiet"></p>
<div id="verdict"></div>
${timeTools({ live: true })}
<div class="drill-body">
<div class="chart" tabindex="0" role="group" aria-label="time line of the drill"></div>
<div><h3>Events</h3><ol id="events" class="events"></ol></div>
</div>
</section>
<section id="vitals" aria-labelledby="vitals-title" hidden><h2 id="vitals-title">In the cluster</h2><ul class="cards"></ul></section>
<section id="workers" aria-labelledby="workers-title" hidden><h2 id="workers-title">Workers</h2><ul class="tiles"></ul></section>
<section id="load" aria-labelledby="load-title" hidden><h2 id="load-title">CPU and memory <small></small></h2><ul class="cards"></ul></section>
<section id="recordings" aria-labelledby="recordings-title"><h2 id="recordings-title">Recordings</h2><p class="quiet">No recordings yet. Create one: trivet drill run</p><ul></ul></section>
</main>`;
  return pageHtml({ title: `${view.cluster} – trivet`, body, data: { kind: 'view', view, nowMs: performance.now() }, policy });
}
