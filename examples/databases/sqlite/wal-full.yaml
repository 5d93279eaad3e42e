apiVersion: v1
kind: ConfigMap
metadata: { name: sqlite }
data: { JOURNAL_MODE: WAL, SYNCHRONOUS: FULL }
