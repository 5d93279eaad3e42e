package main

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
)

// Site is a static web site. Its CRD is config/crd.yaml.
type Site struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Spec              SiteSpec   `json:"spec"`
	Status            SiteStatus `json:"status,omitzero"`
}

type SiteSpec struct {
	Host     string `json:"host,omitempty"`
	Content  string `json:"content"`
	Replicas int32  `json:"replicas"`
}

type SiteStatus struct {
	ObservedGeneration int64  `json:"observedGeneration,omitempty"`
	URL                string `json:"url,omitempty"`
}

type SiteList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Site `json:"items"`
}

func (site *Site) DeepCopyObject() runtime.Object {
	clone := *site
	site.ObjectMeta.DeepCopyInto(&clone.ObjectMeta)
	return &clone
}

func (list *SiteList) DeepCopyObject() runtime.Object {
	clone := &SiteList{TypeMeta: list.TypeMeta, ListMeta: *list.ListMeta.DeepCopy()}
	for i := range list.Items {
		clone.Items = append(clone.Items, *list.Items[i].DeepCopyObject().(*Site))
	}
	return clone
}

// The built-in kinds are in this scheme already.
func init() {
	version := schema.GroupVersion{Group: "examples.sauropod.dev", Version: "v1"}
	clientgoscheme.Scheme.AddKnownTypes(version, &Site{}, &SiteList{})
	metav1.AddToGroupVersion(clientgoscheme.Scheme, version)
}
