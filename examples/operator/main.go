// A small operator on controller-runtime, to try `sauropod envtest`, `sauropod explore` and `sauropod chaos run` with.
package main

import (
	"context"
	"flag"
	"log"
	"time"

	"go.uber.org/zap/zapcore"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

func main() {
	bug := flag.String("bug", "", "run a faulty variant: crash-between-writes, stale-read or missed-deletion")
	certDir := flag.String("webhook-cert-dir", "", "serve the webhook on port 9443 with tls.crt and tls.key of this directory")
	elects := flag.Bool("leader-elect", false, "work only while holding the Lease default/site-operator")
	lease := flag.Duration("lease-duration", 15*time.Second, "how long the others wait for a silent leader")
	releases := flag.Bool("release-on-cancel", false, "give the Lease up at a shutdown")
	flag.Parse()
	ctrl.SetLogger(zap.New(func(options *zap.Options) { options.TimeEncoder = zapcore.RFC3339NanoTimeEncoder }))
	variant, isKnown := bugs[*bug]
	if *bug == "" {
		variant = Reconciler.Reconcile
	} else if !isKnown {
		log.Fatalf("there is no bug %q", *bug)
	}
	// These are the proportions of controller-runtime's defaults.
	renewDeadline, retryPeriod := *lease*10/15, *lease*2/15
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Metrics:       metricsserver.Options{BindAddress: "0"},
		WebhookServer: webhook.NewServer(webhook.Options{CertDir: *certDir}),

		LeaderElection:   *elects,
		LeaderElectionID: "site-operator",
		// Outside a pod there is no namespace to default to.
		LeaderElectionNamespace:       "default",
		LeaderElectionReleaseOnCancel: *releases,
		LeaseDuration:                 lease,
		RenewDeadline:                 &renewDeadline,
		RetryPeriod:                   &retryPeriod,
	})
	must(err)
	must(addController(manager, reconcile.Func(func(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
		return variant(Reconciler{manager.GetClient()}, ctx, request)
	})))
	if *certDir != "" {
		must(addWebhook(manager))
	}
	must(manager.Start(ctrl.SetupSignalHandler()))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
