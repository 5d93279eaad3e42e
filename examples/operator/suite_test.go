package main

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

// An ordinary envtest suite: nothing in it knows which etcd and kube-apiserver it runs on.

var (
	environment = &envtest.Environment{
		CRDDirectoryPaths:     []string{"config/crd.yaml"},
		WebhookInstallOptions: envtest.WebhookInstallOptions{Paths: []string{"config/webhooks.yaml"}},
	}
	api client.Client
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	config, err := environment.Start()
	must(err)
	api, err = client.New(config, client.Options{})
	must(err)
	hooks := environment.WebhookInstallOptions
	server := webhook.NewServer(webhook.Options{
		Host: hooks.LocalServingHost, Port: hooks.LocalServingPort, CertDir: hooks.LocalServingCertDir,
	})
	manager, err := ctrl.NewManager(config, ctrl.Options{
		Metrics: metricsserver.Options{BindAddress: "0"}, WebhookServer: server,
	})
	must(err)
	must(addController(manager, Reconciler{manager.GetClient()}))
	must(addWebhook(manager))
	ctx, cancel := context.WithCancel(context.Background())
	stopped := make(chan error)
	go func() { stopped <- manager.Start(ctx) }()
	must(poll(func() bool { return server.StartedChecker()(nil) == nil }))
	code := m.Run()
	cancel()
	must(<-stopped)
	must(environment.Stop())
	os.Exit(code)
}

func poll(condition func() bool) error {
	return wait.PollUntilContextTimeout(context.Background(), 20*time.Millisecond, time.Minute, true,
		func(context.Context) (bool, error) { return condition(), nil })
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func get(t *testing.T, name string, into client.Object) error {
	return api.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: name}, into)
}

// createSite returns when the operator has reconciled it.
func createSite(t *testing.T, name string) *Site {
	site := &Site{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name},
		Spec:       SiteSpec{Content: "hello", Replicas: 1},
	}
	check(t, api.Create(t.Context(), site))
	check(t, poll(func() bool { return get(t, name, site) == nil && site.Status.URL != "" }))
	return site
}

func TestWebhookDefaultsAndProtectsTheHost(t *testing.T) {
	site := createSite(t, "hooked")
	if site.Status.URL != "https://hooked.example.com" {
		t.Fatalf("the URL is %q", site.Status.URL)
	}
	site.Spec.Host = "other.example.com"
	if err := api.Update(t.Context(), site); err == nil || !strings.Contains(err.Error(), "cannot be changed") {
		t.Fatalf("changing the host gave %v", err)
	}
}

func TestSchemaRefusesNegativeReplicas(t *testing.T) {
	site := &Site{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "bad"}, Spec: SiteSpec{Replicas: -1}}
	if err := api.Create(t.Context(), site); !apierrors.IsInvalid(err) {
		t.Fatalf("got %v", err)
	}
}

func TestChildrenFollowTheSite(t *testing.T) {
	site := createSite(t, "changed")
	site.Spec.Content, site.Spec.Replicas = "new", 3
	check(t, api.Update(t.Context(), site))
	content, deployment := &corev1.ConfigMap{}, &appsv1.Deployment{}
	check(t, poll(func() bool { return get(t, "changed", deployment) == nil && *deployment.Spec.Replicas == 3 }))
	check(t, get(t, "changed-content", content))
	if content.Data["index.html"] != "new" || !metav1.IsControlledBy(content, site) {
		t.Fatalf("the ConfigMap is %v", content)
	}
	check(t, api.Delete(t.Context(), content))
	check(t, poll(func() bool { return get(t, "changed-content", content) == nil }))
}

func TestDeletionRemovesTheIndexEntry(t *testing.T) {
	site := createSite(t, "deleted")
	check(t, api.Delete(t.Context(), site))
	check(t, poll(func() bool { return apierrors.IsNotFound(get(t, "deleted", site)) }))
	index := &corev1.ConfigMap{}
	check(t, get(t, indexName, index))
	if _, isListed := index.Data["deleted"]; isListed {
		t.Fatalf("the index is %v", index.Data)
	}
}
