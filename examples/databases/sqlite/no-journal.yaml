apiVersion: v1
kind: ConfigMap
metadata: { name: sqlite }
data: { JOURNAL_MODE: "OFF", SYNCHRONOUS: "OFF" }
