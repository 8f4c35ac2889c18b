// The sandbox's first process: holds the pod's namespaces, reaps orphans, ends when told.
package main

import (
	"os"
	"os/signal"
	"syscall"
)

func main() {
	// kubeadm upgrade checks the cluster with a Job that runs this, and waits for its end.
	if len(os.Args) > 1 && os.Args[1] == "-v" {
		os.Stdout.WriteString("pause, compiled by trivet\n")
		return
	}
	signals := make(chan os.Signal, 16)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGCHLD)
	for received := range signals {
		if received != syscall.SIGCHLD {
			return
		}
		for {
			pid, err := syscall.Wait4(-1, nil, syscall.WNOHANG, nil)
			if pid <= 0 && err != syscall.EINTR {
				break
			}
		}
	}
}
