apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gadgets.objects.example.com}
spec:
  group: objects.example.com
  scope: Namespaced
  names: {plural: gadgets, singular: gadget, kind: Gadget, listKind: GadgetList, shortNames: [gd], categories: [tools]}
  conversion: {strategy: None}
  versions:
  - name: v1
    served: true
    storage: true
    subresources:
      status: {}
      scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size, labelSelectorPath: .status.selector}
    additionalPrinterColumns:
    - {name: Size, type: integer, format: int32, priority: 1, description: How large, jsonPath: .spec.size}
    selectableFields: [{jsonPath: .spec.color}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            required: [size]
            x-kubernetes-validations:
            - rule: "!oldSelf.hasValue() || self.size >= oldSelf.value().size"
              optionalOldSelf: true
              message: may not shrink
              messageExpression: "'may not shrink: ' + self.color"
              reason: FieldValueForbidden
              fieldPath: .size
            properties:
              size: {type: integer, minimum: 1, maximum: 9, default: 3}
              color: {type: string, maxLength: 5, pattern: "^[a-z]+$", enum: [red, blue]}
              parts:
                type: array
                maxItems: 4
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [name]
                items: {type: object, required: [name], properties: {name: {type: string}}}
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
status:
  acceptedNames: {plural: gadgets, singular: gadget, kind: Gadget, listKind: GadgetList, shortNames: [gd], categories: [tools]}
  storedVersions: [v1]
  conditions:
  - {type: Established, status: "True", reason: InitialNamesAccepted, message: accepted, lastTransitionTime: "2001-02-03T04:05:06Z"}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gizmos.objects.example.com}
spec:
  group: objects.example.com
  scope: Cluster
  names: {plural: gizmos, kind: Gizmo}
  conversion:
    strategy: Webhook
    webhook:
      conversionReviewVersions: [v1, v1beta1]
      clientConfig:
        service: {namespace: objects, name: absent, path: /convert, port: 8443}
  versions:
  - name: v1beta1
    served: false
    storage: false
    deprecated: true
    deprecationWarning: use v1
    subresources: {scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}}
    additionalPrinterColumns: [{name: Age, type: date, jsonPath: .metadata.creationTimestamp}]
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
  - name: v1
    served: true
    storage: true
    selectableFields: [{jsonPath: .name}]
    schema:
      openAPIV3Schema:
        type: object
        properties:
          name: {type: string}
          port: {x-kubernetes-int-or-string: true, anyOf: [{type: integer}, {type: string}]}
          template: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
