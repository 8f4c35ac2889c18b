import { expect, it } from 'vitest';
import { fakeDrill, powerOff } from '../../../test/fake-drill/fake-drill.ts';
import type { Drill } from '../../drill/drills/drill.ts';
import { planDrill } from '../../drill/run/plan-drill.ts';
import { drillPlanText } from './drill-plan-text.ts';

async function text(drill: Drill, hasSwitch = false): Promise<string> {
  const { context, status, tools } = fakeDrill();
  const power = hasSwitch ? { act: () => Promise.reject(new Error('not called')) } : undefined;
  const options = { victim: undefined, holdSeconds: undefined, allowDowntime: false };
  return drillPlanText(await planDrill(drill, { ...context, power }, status, options, tools));
}

it('drillPlanText: a fault that the host undoes itself lasts exactly that long', async () => {
  expect(await text(powerOff())).toMatch(/\n {2}for {5}10 s\n {2}undone {2}by m1 after 10 s at the latest/);
  expect(await text(powerOff(), true)).toMatch(
    /\n {2}for {5}10 s, then until clients are served again \(at most 45 s more\)\n.*by the lab after 130 s/,
  );
});

it('drillPlanText: a drill without a victim', async () => {
  const scale = powerOff({
    name: 'scale',
    act: { kind: 'exercise', exercise: 'scale', masterDown: false },
    choose: () => ({ victims: [], because: 'all hosts stay up' }),
  });
  expect(await text(scale)).toContain('\n  victims none: all hosts stay up\n');
});
