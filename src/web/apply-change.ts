/** Applies a change to a view. Server and page do the same, so that a page that connects later gets the same view. */

import type { ChartState } from '../drill/report/chart.ts';
import type { Change, DrillMore, DrillView, LaneView, View } from './view.ts';

/** The recording has all events. */
const eventsKept = 200;

export function applyChange(view: View, change: Change): View {
  switch (change.kind) {
    case 'view':
      return change.view;
    case 'more':
      return view.drill === undefined ? view : { ...view, drill: drillWith(view.drill, change.more) };
    case 'beat':
      return view;
    default: {
      // The others replace the part of the view that has their name.
      const { kind: _, ...part } = change;
      return { ...view, ...part };
    }
  }
}

function drillWith(drill: DrillView, { bits: changed, ...more }: DrillMore): DrillView {
  const lanes: LaneView[] = [...drill.lanes, ...more.lanes.map((lane) => ({ ...lane, bits: [] }))];
  for (const [index, changes] of Map.groupBy(changed, ([lane]) => lane)) {
    const lane = lanes[index];
    if (lane === undefined) continue;
    const bits = [...lane.bits];
    for (const [, bucket, value] of changes) {
      while (bits.length < bucket) bits.push(0);
      bits[bucket] = value;
    }
    lanes[index] = { ...lane, bits };
  }
  return {
    ...drill,
    ...more,
    lanes,
    marks: [...drill.marks, ...more.marks].slice(-eventsKept),
    holders: more.holders.reduce(withHolder, drill.holders),
    events: [...drill.events, ...more.events].slice(-eventsKept),
  };
}

function withHolder(holders: readonly ChartState[], { title, ...change }: DrillMore['holders'][number]): readonly ChartState[] {
  if (!holders.some((holder) => holder.title === title)) return [...holders, { title, changes: [change] }];
  return holders.map((holder) => (holder.title === title ? { title, changes: [...holder.changes, change].slice(-eventsKept) } : holder));
}
