import { expect, test } from 'vitest';
import { hostEnvironment } from './environment.ts';

test('hostEnvironment: a Debian 13 virtual machine', () => {
  expect(hostEnvironment.parse({ code: 0, stdout: 'cgroup2fs\nnone\nY\n', stderr: '' })).toEqual({
    cgroupV1: false,
    insideContainer: false,
    oldKernel: false,
    appArmor: true,
  });
});

test('hostEnvironment: a host of the lab', () => {
  expect(hostEnvironment.parse({ code: 0, stdout: 'tmpfs\nsystemd-nspawn\nN\n', stderr: '' })).toEqual({
    cgroupV1: true,
    insideContainer: true,
    oldKernel: false,
    appArmor: false,
  });
});

test('hostEnvironment: kernels before 5.13 are old', () => {
  const isOld = (kernel: string) => hostEnvironment.parse({ code: 0, stdout: `tmpfs\nnone\nN\n${kernel}\n`, stderr: '' }).oldKernel;
  const old = ['3.10.0-1160.el7', '4.19.90-52.ky10', '5.4.0-150-generic', '5.10.0-60.oe2203', '5.12'];
  expect([...old, '5.13.0', '5.14.0-570.el9', '6.1.0', '10.1.0'].filter(isOld)).toEqual(old);
});
