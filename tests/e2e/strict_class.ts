/** A class of crash-test volumes on which the result of a loss of power depends on neither time nor chance. */
export const strictClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "strict" },
  provisioner: "sauropod.dev/local",
  parameters: { "sauropod.dev/crash-test": "true", "sauropod.dev/strict-sync": "true" },
  volumeBindingMode: "WaitForFirstConsumer",
};
