package main

import (
	"context"
	"errors"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// siteWebhook defaults a Site's host, and keeps it from changing. config/webhooks.yaml registers it.
type siteWebhook struct{}

func addWebhook(manager ctrl.Manager) error {
	return ctrl.NewWebhookManagedBy(manager, &Site{}).WithDefaulter(siteWebhook{}).WithValidator(siteWebhook{}).Complete()
}

func (siteWebhook) Default(_ context.Context, site *Site) error {
	if site.Spec.Host == "" {
		site.Spec.Host = site.Name + ".example.com"
	}
	return nil
}

func (siteWebhook) ValidateCreate(context.Context, *Site) (admission.Warnings, error) {
	return nil, nil
}

func (siteWebhook) ValidateUpdate(_ context.Context, old, site *Site) (admission.Warnings, error) {
	if old.Spec.Host != site.Spec.Host {
		return nil, errors.New("spec.host cannot be changed")
	}
	return nil, nil
}

func (siteWebhook) ValidateDelete(context.Context, *Site) (admission.Warnings, error) {
	return nil, nil
}
