/** Groups hosts that cannot be reached for the same reason. Their messages differ only in the address, which hides that. */

import type { Problem } from '../model/check.ts';

/** As sshFailure() writes it. */
const connecting = /cannot connect to (\S+) \(.+?, port \d+, user .+?\): /;
const shared = 'cannot connect by SSH: ';

/** One finding for each cause, at the place of its first host. */
export function groupedFindings(findings: readonly string[]): readonly string[] {
  const parsed = findings.map((finding, index) => {
    const [, also = '', host, cause] = new RegExp(`^(also failed: )?(?:\\S+: )?${connecting.source}(.+)$`).exec(finding) ?? [];
    return { finding, also, host, cause, key: host === undefined ? index : `${also}${cause}` };
  });
  return [...Map.groupBy(parsed, ({ key }) => key).values()].flatMap((group) =>
    group
      .slice(0, 1)
      .map(({ finding, also, cause }) =>
        group.length === 1 ? finding : `${also}${group.map(({ host }) => host).join(', ')}: ${shared}${cause}`,
      ),
  );
}

/** Gives such problems the same message and the remedy of the first host, so that reports list them once. */
export function withSameCauses(problems: readonly Problem[]): readonly Problem[] {
  const general = ({ message }: Problem) => message.replace(connecting, shared);
  return problems.map((problem) => {
    if (!connecting.test(problem.message)) return problem;
    const [first, second] = problems.filter((other) => other.check === problem.check && general(other) === general(problem));
    return first === undefined || second === undefined ? problem : { ...problem, message: general(problem), remedy: first.remedy };
  });
}
