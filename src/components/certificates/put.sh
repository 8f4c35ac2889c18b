#!/bin/sh
# put FILE: replaces it by standard input, unless that is empty. It keeps its owner and mode.
put() { cp -p "$1" "$1.trivet-new" && cat > "$1.trivet-new" && test -s "$1.trivet-new" && sync "$1.trivet-new" && mv -f "$1.trivet-new" "$1"; }
