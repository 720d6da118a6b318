#!/bin/bash
# Tests the Helm chart: installs it in a Kubernetes API server without nodes, which checks each object, and checks that
# wrong values are refused. scripts/setup.sh test-chart installs the programs in .cache/kubernetes.
set -euo pipefail
cd "$(dirname "$0")/.."
PATH=$PWD/.cache/kubernetes/bin:$PATH
chart=packaging/helm/nacre
fail() {
	echo "FAILED $*" >&2
	exit 1
}
ok() { echo "ok $*"; }

for program in helm kubectl kube-apiserver etcd; do
	command -v $program >/dev/null || fail "the Helm chart was not tested: $program is missing; install it, or install micromamba and run make test-chart"
done

work=$(mktemp -d)
pids=()
trap 'kill "${pids[@]}" 2>/dev/null || true; wait; rm -rf "$work"' EXIT

free_ports() {
	python3 -c 'import socket
all = [socket.create_server(("127.0.0.1", 0)) for _ in range(3)]
print(*(s.getsockname()[1] for s in all))'
}
read -r store peer port < <(free_ports)
openssl genrsa -out "$work/key" 2048 2>/dev/null
echo 'test,test,1,system:masters' >"$work/tokens"
etcd --data-dir "$work/etcd" --listen-client-urls "http://127.0.0.1:$store" --advertise-client-urls "http://127.0.0.1:$store" \
	--listen-peer-urls "http://127.0.0.1:$peer" --initial-advertise-peer-urls "http://127.0.0.1:$peer" \
	--initial-cluster "default=http://127.0.0.1:$peer" >"$work/etcd.log" 2>&1 &
pids+=($!)
kube-apiserver --etcd-servers "http://127.0.0.1:$store" --cert-dir "$work" --bind-address 127.0.0.1 --secure-port "$port" \
	--advertise-address 127.0.0.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.0.0.0/24 \
	--service-account-issuer test --service-account-key-file "$work/key" --service-account-signing-key-file "$work/key" \
	--token-auth-file "$work/tokens" --disable-admission-plugins ServiceAccount >"$work/api.log" 2>&1 &
pids+=($!)

export KUBECONFIG=$work/config HELM_CACHE_HOME=$work HELM_CONFIG_HOME=$work HELM_DATA_HOME=$work
kubectl config set-cluster test --server "https://127.0.0.1:$port" --insecure-skip-tls-verify >/dev/null
kubectl config set-credentials test --token test >/dev/null
kubectl config set-context test --cluster test --user test >/dev/null
kubectl config use-context test >/dev/null
deadline=$((SECONDS + 300)) # only detects a hang
while [ $SECONDS -lt $deadline ]; do
	if kubectl get --raw /readyz >"$work/ready" 2>&1 && kubectl get namespace default >/dev/null 2>&1; then break; fi
	kill -0 "${pids[@]}" 2>/dev/null || break
	sleep 0.5
done
[ "$(cat "$work/ready")" = ok ] || { tail -n 5 "$work"/*.log >&2 && fail "the API server is not ready"; }
# Warns if a pod needs more rights than the strictest standard allows.
kubectl label namespace default pod-security.kubernetes.io/warn=restricted >/dev/null

# install NAME ARGS... installs the chart; a warning of the API server is an error.
install() {
	helm upgrade --install "$@" "$chart" >"$work/out" 2>&1 || fail "install $*: $(cat "$work/out")"
	! grep -i 'warning' "$work/out" || fail "install $*"
}
# expect KIND/NAME PATH VALUE compares a field of an object.
expect() {
	local got
	got=$(kubectl get "$1" -o "jsonpath={$2}") || fail "$1 is missing"
	[ "$got" = "$3" ] || fail "$1 has $2 $got instead of $3"
}

cmp packaging/prometheus/alerts.yml $chart/files/alerts.yml || fail "copy packaging/prometheus/alerts.yml to $chart/files"
# Stand-ins for the kinds of the Prometheus Operator, which accept any field.
for kind in PodMonitor PrometheusRule; do
	kubectl create -f - >/dev/null <<KIND
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${kind,,}s.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: {kind: $kind, plural: ${kind,,}s}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
KIND
done

helm lint --strict --quiet "$chart" --set cluster.existingSecret=key || fail "helm lint"
install one --set replicas=1
expect statefulset/one-nacre .spec.replicas 1
[ -z "$(kubectl get poddisruptionbudget -o name)" ] || fail "a single node has a PodDisruptionBudget"
install three
expect poddisruptionbudget/three-nacre .spec.maxUnavailable 1
key=$(kubectl get secret three-nacre-key -o 'jsonpath={.data.key}')
install three --set replicas=5
expect statefulset/three-nacre .spec.replicas 5
expect secret/three-nacre-key .data.key "$key"
if helm upgrade three --set replicas=1 "$chart" >"$work/out" 2>&1; then fail "scaling from 5 to 1 was accepted"; fi
grep -q 'have no quorum' "$work/out" || fail "message for scaling from 5 to 1: $(cat "$work/out")"
install three --set replicas=3
install three --set replicas=1 --set cluster.shrunkTo=1 --set service.type=NodePort
expect service/three-nacre '.spec.ports[*].nodePort' '30848 31848'
install one --set replicas=1 --set service.type=NodePort --set service.nodePort=30100
install one --set replicas=1 --set service.type=NodePort
expect service/one-nacre '.spec.ports[*].nodePort' '30100 31100'
cat >"$work/values.yaml" <<'VALUES'
image: {repository: registry.example.com/nacre, tag: 1, pullPolicy: Always}
imagePullSecrets: [{name: registry}]
settings: {history-retention: 60, max-config-size: 10000000, auth: true, path-prefix: /nacre}
cluster: {existingSecret: cluster-key}
admin: {existingSecret: admin}
mysql: {enabled: true, existingSecret: mysql}
persistence: {size: 1.5Gi, storageClass: fast}
service: {type: LoadBalancer, annotations: {team: shop}}
ingress: {enabled: true, className: nginx, annotations: {team: shop}, host: nacre.example.com, tlsSecret: tls, trustedProxies: [10.244.0.0/16, "fd00::/64"]}
resources: {limits: {memory: 4Gi, cpu: 2}}
podAnnotations: {team: shop}
podLabels: {team: shop}
podSecurityContext: {runAsUser: 1000680000}
extraEnv: [{name: NACRE_SMTP_PASSWORD, valueFrom: {secretKeyRef: {name: smtp, key: password}}}]
extraEnvFrom: [{secretRef: {name: ldap}}]
extraVolumes: [{name: tls, secret: {secretName: tls}}]
extraVolumeMounts: [{name: tls, mountPath: /tls, readOnly: true}]
nodeSelector: {disk: ssd}
tolerations: [{key: dedicated, operator: Exists}]
affinity: {nodeAffinity: {}}
backups: {size: 5Gi, storageClass: slow}
podMonitor: {enabled: true, existingSecret: metrics, labels: {release: prometheus}, tlsConfig: {serverName: nacre.example.com}}
prometheusRule: {enabled: true, labels: {release: prometheus}}
serviceAccountName: shop
topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}]
VALUES
kubectl wait --for condition=Established --timeout 5m crd --all >/dev/null
install all -f "$work/values.yaml"
expect statefulset/all-nacre '.spec.template.spec.containers[0].env[?(@.name=="NACRE_MAX_CONFIG_SIZE")].value' 10000000
expect statefulset/all-nacre .spec.template.metadata.labels.team shop
expect statefulset/all-nacre .spec.template.spec.securityContext.runAsUser 1000680000
expect statefulset/three-nacre .spec.template.spec.securityContext.runAsUser 65532
expect statefulset/all-nacre '.spec.template.spec.containers[0].volumeMounts[*].mountPath' '/data /backups /tls'
expect statefulset/all-nacre '.spec.template.spec.containers[0].env[?(@.name=="NACRE_CONSOLE_URL")].value' https://nacre.example.com/nacre
expect statefulset/all-nacre '.spec.template.spec.containers[0].env[?(@.name=="NACRE_TRUSTED_PROXIES")].value' 10.244.0.0/16,fd00::/64
expect ingress/all-nacre '.spec.rules[0].host' nacre.example.com
expect statefulset/all-nacre '.spec.volumeClaimTemplates[*].spec.storageClassName' 'fast slow'
expect statefulset/all-nacre .spec.template.spec.serviceAccountName shop
expect statefulset/all-nacre '.spec.template.spec.topologySpreadConstraints[0].labelSelector.matchLabels.app\.kubernetes\.io/instance' all
expect podmonitor/all-nacre '.spec.podMetricsEndpoints[0].authorization.credentials.name' metrics
expect prometheusrule/all-nacre '.spec.groups[0].rules[0].alert' NacreDown
install pg --set postgres.enabled=true,postgres.existingSecret=db,backups.existingClaim=shared
expect statefulset/pg-nacre '.spec.template.spec.volumes[0].persistentVolumeClaim.claimName' shared
expect statefulset/pg-nacre '.spec.template.spec.containers[0].env[?(@.name=="NACRE_BACKUP_DIR")].value' /backups
expect statefulset/pg-nacre '.spec.template.spec.containers[0].env[?(@.name=="NACRE_POSTGRES_URL")].valueFrom.secretKeyRef.key' url
ok "an API server accepts the chart with one node, three nodes, and all values set"

# The API server has no controllers, so the test sets the status. status READY REVISION: with a REVISION other than 1, an update is under way.
status() {
	kubectl patch statefulset/down-nacre --subresource status --type merge \
		-p "{\"status\": {\"replicas\": 3, \"readyReplicas\": $1, \"currentRevision\": \"1\", \"updateRevision\": \"$2\"}}" >/dev/null
}
refuse_update() {
	if helm upgrade down "$chart" --reuse-values "$@" >"$work/out" 2>&1; then fail "$* was accepted with 2 of 3 pods"; fi
	grep -q 'only 2 of 3 pods are ready' "$work/out" || fail "message for $* with 2 of 3 pods: $(cat "$work/out")"
}
install down --namespace new --create-namespace
install down
status 2 1
refuse_update --set image.tag=2
install down --reuse-values --set "$(grep -o 'cluster.forceRevision=[0-9]*' "$work/out")" --set image.tag=2
refuse_update --set image.tag=3
install down --reuse-values --set service.type=LoadBalancer
status 2 2
install down --reuse-values --set image.tag=4
status 1 1
install down --reuse-values --set image.tag=5
status 3 1
install down --reuse-values --set image.tag=6
ok "an update is refused only if it would cost the quorum"

# refuse VALUE TEXT checks that the message for a wrong value has this text.
refuse() {
	if helm template x "$chart" --set cluster.existingSecret=key --set "$1" >"$work/out" 2>&1; then fail "$1 was accepted"; fi
	grep -qF -- "$2" "$work/out" || fail "message for $1: $(cat "$work/out")"
}
refuse cluster.existingSecret= "set cluster.existingSecret, to x-nacre-key"
refuse replica=3 "'replica' not allowed"
refuse replicas=three "'/replicas': got string"
refuse image=nacre:1 "'/image': got string"
refuse persistence.size=10GB /persistence/size
refuse service.type=Balancer "'/service/type': value must be one of"
refuse settings.historyRetention=60 historyRetention
refuse settings.http-addr=0.0.0.0:80 "remove settings.http-addr"
refuse mysql.enabled=true mysql.existingSecret
refuse postgres.enabled=true postgres.existingSecret
refuse postgres.enabled=true,mysql.enabled=true,mysql.existingSecret=db "either mysql.enabled or postgres.enabled"
refuse podMonitor.enabled=true podMonitor.existingSecret
refuse backups.size=1Gi,backups.existingClaim=shared "either backups.size or backups.existingClaim"
ok "wrong values are refused by name"

render() { helm template x "$chart" -f "$work/values.yaml" --namespace "$1"; }
diff <(render one) <(render two) || fail "the manifests differ between runs or namespaces"
ok "with cluster.existingSecret, the manifests are the same in each run and namespace"
