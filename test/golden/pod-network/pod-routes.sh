#!/bin/sh
# Written by trivet: the next trivet up overwrites changes.
routes=/etc/trivet/pod-routes
protocol=201
device=vxlan.trivet
port=8472
