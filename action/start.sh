#!/usr/bin/env bash
# The one step of action.yml, which sets the INPUT_ variables.
set -euo pipefail

for input in INPUT_REGISTRY INPUT_INSTALL_ONLY INPUT_PREPARE_HOST INPUT_RECURSIVE; do
  case ${!input} in
    true | false) ;;
    *)
      name=${input#INPUT_}
      echo "::error::The input ${name,,} must be true or false"
      exit 1
      ;;
  esac
done

if [ -n "$INPUT_NAMESPACE$INPUT_RELEASE_NAME$INPUT_VALUES$INPUT_SET" ] && [ -z "$INPUT_SURVEY" ]; then
  echo "::error::The inputs release_name, namespace, values and set need the input survey"
  exit 1
fi

# Appends the flag $1 to the array "flags", once with each line of $2.
add_for_each_line() {
  local line
  while IFS= read -r line; do
    if [ -n "$line" ]; then flags+=("$1=$line"); fi
  done <<<"$2"
}

prefix=$(mktemp -d "$RUNNER_TEMP/sauropod.XXXXXX")
package=$INPUT_PACKAGE
if [ -z "$package" ]; then
  (cd "$GITHUB_ACTION_PATH/.." && npm pack --pack-destination "$prefix" --loglevel=error)
  package=$(echo "$prefix"/sauropod-*.tgz)
elif [ -f "$package" ]; then
  package=$(realpath -- "$package")
fi
npm install --prefix "$prefix" --no-audit --no-fund --prefer-offline -- "$package"

# Not npm's own directory of programs, which would put a deno before the job's.
bin=$prefix/bin
mkdir "$bin"
ln -s "$prefix/node_modules/.bin/sauropod" "$bin/sauropod"
for name in kind sauropod-kind; do ln -s "$prefix/node_modules/.bin/sauropod-kind" "$bin/$name"; done
echo "$bin" >>"$GITHUB_PATH"
export PATH=$bin:$PATH
kind version

if [ -n "$INPUT_SURVEY$INPUT_SURVEY_CLUSTER" ]; then
  report=$prefix/survey
  flags=("--out=$report" "--fail-on=$INPUT_FAIL_ON")
  add_for_each_line --file "$INPUT_SURVEY"
  add_for_each_line --values "$INPUT_VALUES"
  add_for_each_line --set "$INPUT_SET"
  if [ -n "$INPUT_NAMESPACE" ]; then flags+=("--namespace=$INPUT_NAMESPACE"); fi
  if [ -n "$INPUT_RELEASE_NAME" ]; then flags+=("--release-name=$INPUT_RELEASE_NAME"); fi
  if [ "$INPUT_RECURSIVE" = true ]; then flags+=(--recursive); fi
  if [ -n "$INPUT_SURVEY_CLUSTER" ]; then flags+=("--cluster=$INPUT_SURVEY_CLUSTER"); fi
  if [ -n "$INPUT_ACCEPT" ]; then flags+=("--accept=$INPUT_ACCEPT"); fi
  if [ -n "$INPUT_ONLY" ]; then flags+=("--only=$INPUT_ONLY"); fi
  code=0
  sauropod chaos survey "${flags[@]}" || code=$?
  if [ -f "$report/summary.md" ]; then
    cat "$report/summary.md" >>"$GITHUB_STEP_SUMMARY"
    echo "survey_report=$report" >>"$GITHUB_OUTPUT"
  fi
  exit "$code"
fi

# What remains wrong is either harmless, or reported by the creation of the cluster.
# An older package, which the input "package" may name, has no --system-wide, and does the same without it.
if [ "$INPUT_PREPARE_HOST" = true ]; then
  sauropod doctor --fix --yes --system-wide || sauropod doctor --fix --yes || true
fi
if [ "$INPUT_INSTALL_ONLY" = true ]; then exit; fi

if [ "$INPUT_REGISTRY" = true ]; then
  export SAUROPOD_REGISTRY=$INPUT_REGISTRY_PORT
fi
kind create cluster "--name=$INPUT_CLUSTER_NAME" "--config=$INPUT_CONFIG" "--image=${INPUT_NODE_IMAGE:-}" \
  "--kubeconfig=$INPUT_KUBECONFIG" "--wait=$INPUT_WAIT"
if [ -n "$INPUT_KUBECONFIG" ]; then echo "KUBECONFIG=$(realpath -- "$INPUT_KUBECONFIG")" >>"$GITHUB_ENV"; fi
if [ "$INPUT_REGISTRY" = true ]; then echo "LOCAL_REGISTRY=localhost:$INPUT_REGISTRY_PORT" >>"$GITHUB_OUTPUT"; fi
