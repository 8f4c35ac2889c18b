#!/bin/sh
# last_words: prints the lines of a log on standard input with which a program in Go has ended. The stacks of its goroutines follow a panic.
last_words() { grep -E '^(panic: |fatal error: |Error: |F[0-9]{4} )|"command failed"|^\[FATAL\] |Corefile:[0-9]+ - Error|"level":"(fatal|panic)"' | tail -n 3 | cut -c 1-2000; }

# last_words_in FILE: of a container's log.
last_words_in() { tail -n 2000 "$1" | cut -d ' ' -f 4- | last_words; }
