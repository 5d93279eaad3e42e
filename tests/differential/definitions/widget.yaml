# A definition's version, and a valid object of it.
subresources:
  status: {}
  scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas, labelSelectorPath: .status.selector}
selectableFields: [{jsonPath: .spec.color}, {jsonPath: .spec.replicas}, {jsonPath: .spec.enabled}]
additionalPrinterColumns:
- {name: Color, type: string, jsonPath: .spec.color}
- {name: Free, type: string, jsonPath: .spec.free.value}
- {name: Integer, type: integer, jsonPath: .spec.free.value}
- {name: Number, type: number, jsonPath: .spec.free.value}
- {name: Boolean, type: boolean, jsonPath: .spec.free.value}
- {name: Date, type: date, jsonPath: .spec.free.value}
- {name: All, type: string, jsonPath: ".spec.parts[*].name"}
- {name: Slice, type: string, jsonPath: ".spec.parts[1:].name"}
- {name: Equal, type: integer, jsonPath: ".spec.parts[?(@.name == 'b')].weight"}
- {name: Unequal, type: string, jsonPath: '.spec.parts[?(@.name!="a")].name'}
- {name: Greater, type: string, jsonPath: ".spec.parts[?(@.weight>1)].name"}
- {name: Below, type: string, jsonPath: ".spec..weight"}
- {name: Dotted, type: string, jsonPath: '.spec.labels.a\.b'}
schema:
  type: object
  required: [spec]
  x-kubernetes-validations: [{rule: "self.metadata.name.size() < 20"}]
  properties:
    metadata: {type: object, properties: {name: {type: string, pattern: "^[a-z]"}}}
    spec:
      type: object
      required: [color]
      x-kubernetes-validations:
      - {rule: "self.low <= self.high", fieldPath: .low, messageExpression: "'low is above %d'.format([self.high])"}
      - {rule: "has(self.enabled) == has(oldSelf.enabled)", reason: FieldValueForbidden, message: " stays "}
      - {rule: "has(self.labels) && 'a.b' in self.labels", reason: FieldValueRequired, fieldPath: ".labels['a.b']"}
      properties:
        replicas: {type: integer}
        low: {type: integer, default: 1, minimum: 0, exclusiveMinimum: true}
        high: {type: integer, maximum: 100, multipleOf: 2}
        ratio: {type: number, minimum: 0.5, maximum: 2.5}
        step: {type: number, multipleOf: 0.5}
        enabled: {type: boolean}
        color: {type: string, enum: [red, blue], default: red}
        level: {type: integer, enum: [1, 2], nullable: true}
        code:
          type: string
          minLength: 2
          maxLength: 5
          pattern: "^[a-zé]+$"
          x-kubernetes-validations: [{rule: "self == oldSelf", message: is immutable}]
        note:
          type: string
          nullable: true
          default: none
          x-kubernetes-validations: [{rule: "self != 'a'", reason: FieldValueDuplicate}]
        at:
          type: string
          format: date-time
          x-kubernetes-validations: [{rule: "!oldSelf.hasValue() || self >= oldSelf.value()", optionalOldSelf: true}]
        port:
          x-kubernetes-int-or-string: true
          anyOf: [{type: integer}, {type: string}]
          x-kubernetes-validations: [{rule: "self > 0"}]
        tags:
          type: array
          minItems: 1
          maxItems: 3
          x-kubernetes-list-type: set
          x-kubernetes-validations: [{rule: "self == oldSelf"}]
          items: {type: string, default: tag}
        parts:
          type: array
          maxItems: 8
          x-kubernetes-list-type: map
          x-kubernetes-list-map-keys: [name, kind]
          items:
            type: object
            required: [name]
            x-kubernetes-validations: [{rule: "self.weight >= oldSelf.weight"}, {rule: "self.weight < 50", reason: FieldValueDuplicate}]
            properties: {name: {type: string}, kind: {type: string, default: plain}, weight: {type: integer, default: 7}}
        labels:
          type: object
          maxProperties: 2
          minProperties: 1
          additionalProperties: {type: string, maxLength: 9, x-kubernetes-validations: [{rule: "self != ''"}]}
        closed: {type: object, additionalProperties: false}
        loose: {type: object, properties: {a: {type: string}}, additionalProperties: true}
        free: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {known: {type: object}}}
        kept: {type: array, x-kubernetes-preserve-unknown-fields: true, items: {type: object}}
        atomic: {type: object, x-kubernetes-map-type: atomic, properties: {a: {type: string}}}
        source:
          type: object
          properties: {a: {type: string}, b: {type: string}}
          oneOf: [{required: [a]}, {required: [b], properties: {b: {minLength: 2}}}]
          allOf: [{properties: {b: {maxLength: 3}}}, {minProperties: 1}]
          not: {properties: {b: {enum: [abc]}}, required: [b]}
        template: {type: object, x-kubernetes-embedded-resource: true, properties: {data: {type: string}}}
    status:
      type: object
      default: {phase: New}
      x-kubernetes-validations: [{rule: "!has(self.phase) || self.phase != 'abc'"}]
      properties:
        replicas: {x-kubernetes-preserve-unknown-fields: true}
        selector: {x-kubernetes-preserve-unknown-fields: true}
        phase: {type: string, minLength: 2}
        seen: {type: array, x-kubernetes-list-type: set, items: {type: integer}}
object:
  metadata: {name: sample, labels: {a: b}, finalizers: [example.com/hold]}
  spec:
    replicas: 2
    low: 2
    high: 4
    ratio: 1.5
    step: 1.5
    enabled: true
    color: blue
    level: 1
    code: ab
    note: hello
    at: "2002-02-03T04:05:06Z"
    port: 80
    tags: [a, b]
    parts: [{name: a, weight: 1}, {name: b, kind: other, weight: 2}]
    labels: {a.b: c}
    closed: {}
    loose: {a: b, other: c}
    free: {value: 1, known: {}}
    kept: [{a: 1}]
    atomic: {a: b}
    source: {b: ab}
    template: {apiVersion: v1, kind: Secret, metadata: {name: a, namespace: b, labels: {a: b}}, data: a}
  status: {replicas: 1, selector: a=b, phase: Ready, seen: [1]}
