package main

import (
	"context"
	"crypto/rand"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

const (
	finalizer = "examples.sauropod.dev/index"
	siteLabel = "examples.sauropod.dev/site"
	// The ConfigMap that lists the Sites of a namespace. No Site owns it, so garbage collection does not clean it up.
	indexName = "site-index"
)

// Reconciler gives each Site a ConfigMap, a Secret, a Deployment, a Job that runs once, and an entry in the index.
type Reconciler struct{ client.Client }

func addController(manager ctrl.Manager, reconciler reconcile.Reconciler) error {
	return ctrl.NewControllerManagedBy(manager).For(&Site{}).
		Owns(&corev1.ConfigMap{}).Owns(&corev1.Secret{}).Owns(&appsv1.Deployment{}).Owns(&batchv1.Job{}).
		Complete(reconciler)
}

type step func(context.Context, *Site) error

func (r Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	return r.run(ctx, request, r.addFinalizer, r.ensureContent, r.ensureToken, r.ensureJob)
}

// run finalizes a deleted Site. For any other it runs the given steps, and then those that all variants share.
func (r Reconciler) run(ctx context.Context, request ctrl.Request, steps ...step) (ctrl.Result, error) {
	site := &Site{}
	if err := r.Get(ctx, request.NamespacedName, site); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if site.DeletionTimestamp != nil {
		return ctrl.Result{}, r.finalize(ctx, site)
	}
	for _, each := range append(steps, r.ensureDeployment, r.ensureIndexed, r.updateStatus) {
		if err := each(ctx, site); err != nil {
			return ctrl.Result{}, err
		}
	}
	return ctrl.Result{}, nil
}

func (r Reconciler) addFinalizer(ctx context.Context, site *Site) error {
	if !controllerutil.AddFinalizer(site, finalizer) {
		return nil
	}
	return r.Update(ctx, site)
}

func (r Reconciler) finalize(ctx context.Context, site *Site) error {
	if err := r.removeFromIndex(ctx, client.ObjectKeyFromObject(site)); err != nil {
		return err
	}
	if !controllerutil.RemoveFinalizer(site, finalizer) {
		return nil
	}
	return client.IgnoreNotFound(r.Update(ctx, site))
}

// ensure creates or updates the Site's child with the given suffix.
func (r Reconciler) ensure(ctx context.Context, site *Site, child client.Object, suffix string, mutate func()) error {
	child.SetNamespace(site.Namespace)
	child.SetName(site.Name + suffix)
	_, err := controllerutil.CreateOrUpdate(ctx, r.Client, child, func() error {
		mutate()
		return ctrl.SetControllerReference(site, child, r.Scheme())
	})
	return err
}

func (r Reconciler) ensureContent(ctx context.Context, site *Site) error {
	content := &corev1.ConfigMap{}
	return r.ensure(ctx, site, content, "-content", func() {
		content.Data = map[string]string{"index.html": site.Spec.Content}
	})
}

func (r Reconciler) ensureToken(ctx context.Context, site *Site) error {
	token := &corev1.Secret{}
	return r.ensure(ctx, site, token, "-token", func() {
		if token.Data == nil {
			token.Data = map[string][]byte{"token": []byte(rand.Text())}
		}
	})
}

// The Job has a fixed name, so a second create fails even when the cache has not seen the first.
func (r Reconciler) ensureJob(ctx context.Context, site *Site) error {
	job := setupJob(site)
	return r.ensure(ctx, site, job, "-setup", func() {})
}

func setupJob(site *Site) *batchv1.Job {
	job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{siteLabel: site.Name}}}
	job.Spec.Template.Spec = corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever,
		Containers:    []corev1.Container{{Name: "setup", Image: "busybox", Command: []string{"true"}}},
	}
	return job
}

func (r Reconciler) ensureDeployment(ctx context.Context, site *Site) error {
	deployment := &appsv1.Deployment{}
	return r.ensure(ctx, site, deployment, "", func() {
		deployment.Spec.Replicas = &site.Spec.Replicas
		if deployment.Spec.Selector == nil {
			labels := map[string]string{siteLabel: site.Name}
			deployment.Spec.Selector = &metav1.LabelSelector{MatchLabels: labels}
			deployment.Spec.Template.Labels = labels
			deployment.Spec.Template.Spec.Containers = []corev1.Container{{Name: "web", Image: "nginx"}}
		}
	})
}

// The index is patched without reading it: a stale copy in the cache would hide a missing or surplus entry.
func (r Reconciler) patchIndex(ctx context.Context, site types.NamespacedName, jsonValue string) error {
	index := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: site.Namespace, Name: indexName}}
	return r.Patch(ctx, index, client.RawPatch(types.MergePatchType, []byte(`{"data":{"`+site.Name+`":`+jsonValue+`}}`)))
}

func (r Reconciler) ensureIndexed(ctx context.Context, site *Site) error {
	if site.Status.ObservedGeneration == site.Generation {
		return nil
	}
	index := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: site.Namespace, Name: indexName}}
	if err := r.Create(ctx, index); client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	// The finalizer guarantees a later reconcile that removes the entry again.
	return r.patchIndex(ctx, client.ObjectKeyFromObject(site), `"listed"`)
}

func (r Reconciler) removeFromIndex(ctx context.Context, site types.NamespacedName) error {
	return client.IgnoreNotFound(r.patchIndex(ctx, site, "null"))
}

func (r Reconciler) updateStatus(ctx context.Context, site *Site) error {
	status := SiteStatus{ObservedGeneration: site.Generation, URL: "https://" + site.Spec.Host}
	if site.Status == status {
		return nil
	}
	site.Status = status
	if err := r.Status().Update(ctx, site); err != nil {
		return err
	}
	ctrl.LoggerFrom(ctx).Info("Published the site")
	return nil
}
