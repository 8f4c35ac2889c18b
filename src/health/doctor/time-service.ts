/** Subject: a time service runs on every host. */

import { activeUnits } from '../../components/host/active-units.ts';
import { type Subject, warning } from './subject.ts';

export const timeService: Subject = {
  means: 'The clock will drift: certificates and tokens are refused, and leaders change without a reason.',
  see: 'timedatectl',
  reads: {
    'time-services': activeUnits(['chrony', 'chronyd', 'systemd-timesyncd', 'ntpsec', 'ntp', 'ntpd', 'openntpd']),
  },
  judge: ({ hosts, survey }) =>
    hosts
      // Containers have the clock of their host.
      .filter(
        ({ host, text }) =>
          text('time-services') === '' && survey.hosts.some((each) => each.host === host && !each.identity.insideContainer),
      )
      .map(({ host }) =>
        warning(
          host.name,
          'no time service runs',
          'systemctl enable --now systemd-timesyncd; or: apt-get install -y chrony; or: dnf install -y chrony && systemctl enable --now chronyd',
        ),
      ),
};
