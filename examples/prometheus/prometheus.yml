# Scrapes every component of a cluster on this machine. Beside this file belong alerts.yml, ca.crt, token,
# secure.json and plain.json; docs/metrics.md says how they are made.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: sauropod
    scheme: https
    tls_config:
      ca_file: ca.crt
    authorization:
      credentials_file: token
    file_sd_configs:
      - files: [secure.json]
  # These listen on the loopback interface alone and ask for nothing; the token is not for them.
  - job_name: sauropod-plain
    file_sd_configs:
      - files: [plain.json]
  # What containers and machines use, from the kubelets.
  - job_name: cadvisor
    metrics_path: /metrics/cadvisor
    <<: &kubelets
      scheme: https
      tls_config:
        ca_file: ca.crt
      authorization:
        credentials_file: token
      file_sd_configs:
        - files: [secure.json]
      relabel_configs:
        - { source_labels: [component], regex: "kubelet-.*", action: keep }
        - { source_labels: [component], regex: "kubelet-(.*)", target_label: node }
  - job_name: node
    metrics_path: /metrics/node
    <<: *kubelets
