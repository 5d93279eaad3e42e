name: Sauropod cluster
description: Starts a Kubernetes-compatible cluster without Docker and puts a stand-in for kind on the PATH, or surveys manifests.
inputs:
  cluster_name:
    description: The cluster's name. Its kubectl context is kind-NAME.
    default: chart-testing
  config:
    description: Path of a configuration file in kind's format.
    default: ""
  node_image:
    description: A node image of kind, whose tag chooses the version of Kubernetes, or just a version such as 1.34.
    default: ""
  kubeconfig:
    description: Path of the kubeconfig to write. Later steps get it as KUBECONFIG.
    default: ""
  wait:
    description: How long to wait for the nodes, if longer than 2m.
    default: 60s
  registry:
    description: Whether the cluster runs an image registry.
    default: "false"
  registry_port:
    description: The registry's port on localhost.
    default: "5000"
  install_only:
    description: Whether to install the programs and create no cluster.
    default: "false"
  prepare_host:
    description: Whether to run "sauropod doctor --fix --yes --system-wide", which uses sudo to allow user namespaces.
    default: "true"
  package:
    description: The package to install, as npm takes it. By default it is built from this action's repository.
    default: ""
  survey:
    description: Files, directories, kustomizations or charts, one on each line. The action surveys them and creates no cluster.
    default: ""
  survey_cluster:
    description: Path of a dump of the cluster whose nodes the survey uses, as a file, a directory or an archive.
    default: ""
  namespace:
    description: The namespace of a surveyed chart's release, and of the objects that name none.
    default: ""
  release_name:
    description: The name of a surveyed chart's release, which is upgraded if survey_cluster has it.
    default: ""
  values:
    description: Files of values for the surveyed chart, one on each line.
    default: ""
  set:
    description: Values for the surveyed chart, as key=value, one on each line.
    default: ""
  recursive:
    description: Whether the survey reads directories with their subdirectories.
    default: "false"
  fail_on:
    description: The lowest severity of a finding that fails the step, error or warning.
    default: error
  accept:
    description: Path of the file that lists the accepted findings and doubts, or codes of doubts with commas between them.
    default: ""
  only:
    description: The losses, places, workloads or causes to survey, separated by commas. By default all are.
    default: ""
outputs:
  survey_report:
    description: The directory with the survey's report.sarif, junit.xml, report.html, experiments and patches.
    value: ${{ steps.start.outputs.survey_report }}
  LOCAL_REGISTRY:
    description: The registry's address, if there is one.
    value: ${{ steps.start.outputs.LOCAL_REGISTRY }}
runs:
  using: composite
  steps:
    - id: start
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/start.sh"
      # Through the environment, so that no input is ever read as shell code.
      env:
        INPUT_CLUSTER_NAME: ${{ inputs.cluster_name }}
        INPUT_CONFIG: ${{ inputs.config }}
        INPUT_NODE_IMAGE: ${{ inputs.node_image }}
        INPUT_KUBECONFIG: ${{ inputs.kubeconfig }}
        INPUT_WAIT: ${{ inputs.wait }}
        INPUT_REGISTRY: ${{ inputs.registry }}
        INPUT_REGISTRY_PORT: ${{ inputs.registry_port }}
        INPUT_INSTALL_ONLY: ${{ inputs.install_only }}
        INPUT_PREPARE_HOST: ${{ inputs.prepare_host }}
        INPUT_PACKAGE: ${{ inputs.package }}
        INPUT_SURVEY: ${{ inputs.survey }}
        INPUT_SURVEY_CLUSTER: ${{ inputs.survey_cluster }}
        INPUT_NAMESPACE: ${{ inputs.namespace }}
        INPUT_RELEASE_NAME: ${{ inputs.release_name }}
        INPUT_VALUES: ${{ inputs.values }}
        INPUT_SET: ${{ inputs.set }}
        INPUT_RECURSIVE: ${{ inputs.recursive }}
        INPUT_FAIL_ON: ${{ inputs.fail_on }}
        INPUT_ACCEPT: ${{ inputs.accept }}
        INPUT_ONLY: ${{ inputs.only }}
