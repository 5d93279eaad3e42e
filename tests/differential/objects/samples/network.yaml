apiVersion: v1
kind: Service
metadata: {name: cluster-ip}
spec:
  type: ClusterIP
  clusterIP: 10.96.0.100
  clusterIPs: [10.96.0.100]
  ipFamilies: [IPv4]
  ipFamilyPolicy: SingleStack
  selector: {app: web}
  externalIPs: [192.0.2.1]
  internalTrafficPolicy: Local
  trafficDistribution: PreferClose
  publishNotReadyAddresses: true
  sessionAffinity: ClientIP
  sessionAffinityConfig: {clientIP: {timeoutSeconds: 60}}
  ports:
  - {name: http, port: 80, targetPort: http, protocol: TCP, appProtocol: example.com/web}
  - {name: dns, port: 53, targetPort: 5353, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata: {name: balancer}
spec:
  type: LoadBalancer
  selector: {app: web}
  externalTrafficPolicy: Local
  healthCheckNodePort: 30011
  allocateLoadBalancerNodePorts: true
  loadBalancerClass: example.com/balancer
  loadBalancerIP: 192.0.2.2
  loadBalancerSourceRanges: [192.0.2.0/24]
  ports: [{port: 80, nodePort: 30010}]
status:
  loadBalancer:
    ingress: [{ip: 192.0.2.2, ipMode: Proxy, ports: [{port: 80, protocol: TCP, error: example.com/Busy}]}, {hostname: lb.example.com}]
  conditions: [{type: Ready, status: "True", reason: Ready, message: "", lastTransitionTime: 2020-01-01T00:00:00Z}]
---
{apiVersion: v1, kind: Service, metadata: {name: node-port}, spec: {type: NodePort, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: headless}, spec: {clusterIP: None, ipFamilyPolicy: RequireDualStack, ipFamilies: [IPv6, IPv4]}}
---
{apiVersion: v1, kind: Service, metadata: {name: external}, spec: {type: ExternalName, externalName: db.example.com}}
---
apiVersion: v1
kind: Endpoints
metadata: {name: web}
subsets:
- addresses: [{ip: 192.0.2.1, hostname: web-0, nodeName: node-1, targetRef: {kind: Pod, name: web-0}}]
  notReadyAddresses: [{ip: 192.0.2.2}]
  ports: [{name: http, port: 80, protocol: TCP, appProtocol: http}, {name: dns, port: 53, protocol: UDP}]
- addresses: [{ip: "2001:db8::1"}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ipv4, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
ports: [{name: http, port: 80, protocol: TCP, appProtocol: http}]
endpoints:
- addresses: [192.0.2.1]
  conditions: {ready: true, serving: true, terminating: false}
  hostname: web-0
  nodeName: node-1
  zone: a
  hints: {forZones: [{name: a}], forNodes: [{name: node-1}]}
---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: ipv6}, addressType: IPv6, endpoints: [{addresses: ["2001:db8::1"]}]}
---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: fqdn}, addressType: FQDN, endpoints: [{addresses: [db.example.com]}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  ingressClassName: nginx
  defaultBackend: {resource: {apiGroup: example.com, kind: Bucket, name: static}}
  tls: [{hosts: ["*.example.com"], secretName: tls}]
  rules:
  - host: web.example.com
    http:
      paths:
      - {path: /a, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
      - {path: /b, pathType: ImplementationSpecific, backend: {service: {name: web, port: {name: http}}}}
status:
  loadBalancer: {ingress: [{ip: 192.0.2.2, ports: [{port: 80, protocol: TCP}]}, {hostname: lb.example.com}]}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: objects-ingress}
spec:
  controller: example.com/ingress
  parameters: {apiGroup: example.com, kind: Settings, name: main, scope: Namespace, namespace: default}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web}
spec:
  podSelector: {matchLabels: {app: web}}
  policyTypes: [Ingress, Egress]
  ingress:
  - ports: [{protocol: TCP, port: 80, endPort: 90}, {port: http}]
    from: [{podSelector: {matchLabels: {app: lb}}, namespaceSelector: {matchLabels: {team: a}}}]
  egress:
  - to: [{ipBlock: {cidr: 192.0.2.0/24, except: [192.0.2.0/28]}}]
---
apiVersion: networking.k8s.io/v1
kind: IPAddress
metadata: {name: 192.0.2.9}
spec: {parentRef: {group: example.com, resource: gateways, namespace: default, name: main}}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata: {name: objects-range}
spec: {cidrs: ["2001:db8:1::/112"]}
status:
  conditions: [{type: Ready, status: "False", reason: Terminating, message: "", lastTransitionTime: 2020-01-01T00:00:00Z}]
---
apiVersion: v1
kind: Service
metadata: {name: same-node}
spec: {clusterIP: 10.96.0.29, ports: [{port: 80}], trafficDistribution: PreferSameNode}
