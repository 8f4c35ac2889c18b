// kube-router with only its firewall. The whole program has the SDK of AWS and a BGP daemon too, which take minutes to compile.
package main

import (
	"context"
	"os/signal"
	"sync"
	"syscall"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	"github.com/cloudnativelabs/kube-router/v2/pkg/svcip"
	"github.com/spf13/pflag"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
)

type watched struct{ pods, namespaces, policies cache.SharedIndexInformer }

func (w watched) Pods() cache.SharedIndexInformer            { return w.pods }
func (w watched) Namespaces() cache.SharedIndexInformer      { return w.namespaces }
func (w watched) NetworkPolicies() cache.SharedIndexInformer { return w.policies }

func must[T any](value T, err error) T {
	if err != nil {
		klog.Exit(err)
	}
	return value
}

func main() {
	config := options.NewKubeRouterConfig()
	config.AddFlags(pflag.CommandLine)
	pflag.Parse()
	if config.RunRouter || config.RunServiceProxy {
		klog.Exit("this build has only the firewall: pass --run-router=false --run-service-proxy=false")
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()

	client := must(kubernetes.NewForConfig(must(rest.InClusterConfig())))
	factory := informers.NewSharedInformerFactory(client, 0)
	core := factory.Core().V1()
	objects := watched{core.Pods().Informer(), core.Namespaces().Informer(), factory.Networking().V1().NetworkPolicies().Informer()}
	factory.Start(ctx.Done())
	// Rules from an incomplete cache would open pods.
	for kind, synced := range factory.WaitForCacheSync(ctx.Done()) {
		if !synced {
			klog.Exitf("stopped before %v was listed", kind)
		}
	}

	ranges := must(svcip.NewValidator(svcip.Config{ClusterIPCIDRs: config.ClusterIPCIDRs, EnableIPv4: config.EnableIPv4, EnableIPv6: config.EnableIPv6}))
	iptables, ipsets, err := netpol.NewIPTablesHandlers(config)
	iptables = must(iptables, err)
	firewall := must(netpol.NewNetworkPolicyController(client, config, objects, &sync.Mutex{}, nil, iptables, ipsets, ranges, nil))

	health := must(healthcheck.NewHealthController(config))
	health.SetAlive()
	beats := make(chan *healthcheck.ControllerHeartbeat, 10)
	var running sync.WaitGroup
	running.Add(3)
	go health.RunServer(ctx.Done(), &running)
	go health.RunCheck(beats, ctx.Done(), &running)
	go firewall.Run(beats, ctx.Done(), &running)
	running.Wait()
}
