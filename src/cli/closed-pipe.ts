/** `trivet … | head` closes the pipe early: that is no error. A full disk is one, and needs no stack trace. */
export function acceptClosedPipe(): void {
  process.stdout.on('error', ({ code, message }: NodeJS.ErrnoException) => {
    if (code === 'EPIPE') process.exit();
    process.stderr.write(`error: cannot write the output: ${message}\nnext: make room for it, or redirect it to another place\n`);
    process.exit(1);
  });
}
