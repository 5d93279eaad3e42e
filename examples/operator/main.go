// A small operator on controller-runtime, to try `sauropod envtest` and `sauropod explore` with.
package main

import (
	"context"
	"flag"
	"log"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

func main() {
	bug := flag.String("bug", "", "run a faulty variant: crash-between-writes, stale-read or missed-deletion")
	certDir := flag.String("webhook-cert-dir", "", "serve the webhook on port 9443 with tls.crt and tls.key of this directory")
	flag.Parse()
	ctrl.SetLogger(zap.New())
	variant, isKnown := bugs[*bug]
	if *bug == "" {
		variant = Reconciler.Reconcile
	} else if !isKnown {
		log.Fatalf("there is no bug %q", *bug)
	}
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Metrics:       metricsserver.Options{BindAddress: "0"},
		WebhookServer: webhook.NewServer(webhook.Options{CertDir: *certDir}),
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
