package main

import (
	"context"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// bugs are variants of Reconcile that work as long as nothing fails. `sauropod explore` finds each of them.
var bugs = map[string]func(Reconciler, context.Context, ctrl.Request) (ctrl.Result, error){
	"crash-between-writes": crashBetweenWrites,
	"stale-read":           staleRead,
	"missed-deletion":      missedDeletion,
}

// crashBetweenWrites takes the ConfigMap as proof that the Secret was created too.
func crashBetweenWrites(r Reconciler, ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	return r.run(ctx, request, r.addFinalizer, func(ctx context.Context, site *Site) error {
		key := client.ObjectKey{Namespace: site.Namespace, Name: site.Name + "-content"}
		isNew := apierrors.IsNotFound(r.Get(ctx, key, &corev1.ConfigMap{}))
		if err := r.ensureContent(ctx, site); err != nil || !isNew {
			return err
		}
		return r.ensureToken(ctx, site)
	}, r.ensureJob)
}

// staleRead asks the cache whether the Job exists, and gives each new one a generated name.
func staleRead(r Reconciler, ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	return r.run(ctx, request, r.addFinalizer, func(ctx context.Context, site *Site) error {
		jobs := &batchv1.JobList{}
		err := r.List(ctx, jobs, client.InNamespace(site.Namespace), client.MatchingLabels{siteLabel: site.Name})
		if err != nil || len(jobs.Items) > 0 {
			return err
		}
		job := setupJob(site)
		job.Namespace, job.GenerateName = site.Namespace, site.Name+"-setup-"
		if err := ctrl.SetControllerReference(site, job, r.Scheme()); err != nil {
			return err
		}
		return r.Create(ctx, job)
	}, r.ensureContent, r.ensureToken)
}

// missedDeletion has no finalizer, and cleans up when it sees that a Site is gone.
func missedDeletion(r Reconciler, ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	if apierrors.IsNotFound(r.Get(ctx, request.NamespacedName, &Site{})) {
		return ctrl.Result{}, r.removeFromIndex(ctx, request.NamespacedName)
	}
	return r.run(ctx, request, r.ensureContent, r.ensureToken, r.ensureJob)
}
