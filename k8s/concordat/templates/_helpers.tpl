{{/* Name that all objects of the release begin with. */}}
{{- define "concordat.name" -}}
{{- if contains "concordat" .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-concordat" (.Release.Name | trunc 30 | trimSuffix "-") -}}
{{- end -}}
{{- end }}

{{/* Name of the Secret of an identity: (list $ "node-0"). */}}
{{- define "concordat.secret" -}}
{{- $root := index . 0 -}}
{{- printf "%s-%s" (include "concordat.secretPrefix" $root) (index . 1) -}}
{{- end }}

{{- define "concordat.secretPrefix" -}}
{{- .Values.identities.secretPrefix | default (include "concordat.name" .) -}}
{{- end }}

{{/* Labels by which pods of one component are found: (list $ "member"). They never change. */}}
{{- define "concordat.selector" -}}
{{- $root := index . 0 -}}
app.kubernetes.io/name: concordat
app.kubernetes.io/instance: {{ $root.Release.Name | quote }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end }}

{{/* Labels of everything that belongs to a component: (list $ "member"). */}}
{{- define "concordat.labels" -}}
{{- $root := index . 0 -}}
{{ include "concordat.selector" . }}
app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ $root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Image of an app: (list $ "consensus-node"). */}}
{{- define "concordat.image" -}}
{{- $root := index . 0 -}}
{{- printf "%s/%s:%s" $root.Values.image.registry (index . 1) ($root.Values.image.tag | default $root.Chart.AppVersion) -}}
{{- end }}

{{/* What every pod of the chart has in common. */}}
{{- define "concordat.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
serviceAccountName: {{ include "concordat.name" . }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Else each mount makes the keys in the volume readable for the group again.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "concordat.container" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* Pods that only begin when they have their identity: (list $ app hasKey). The caller adds the mounts. */}}
{{- define "concordat.takeIdentity" -}}
{{- $root := index . 0 -}}
name: take-identity
image: {{ include "concordat.image" (list $root (index . 1)) }}
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
command: [node, -e]
args:
  - {{ $root.Files.Get "files/take-identity.cjs" | toJson }}
{{ include "concordat.container" $root }}
resources:
  requests: { cpu: 50m, memory: 64Mi }
  limits: { memory: 128Mi }
{{- end }}

{{/* Where the broker is. */}}
{{- define "concordat.natsUrl" -}}
{{- if .Values.nats.externalUrl -}}
{{- .Values.nats.externalUrl -}}
{{- else -}}
{{- $urls := list -}}
{{- range $index := until (int .Values.nats.servers) -}}
{{- $urls = append $urls (printf "tls://%s-nats-%d:4222" (include "concordat.name" $) $index) -}}
{{- end -}}
{{- join "," $urls -}}
{{- end -}}
{{- end }}

{{/* Settings that members and guards have in common, as a map. */}}
{{- define "concordat.settings" -}}
GENESIS_FILE: /swarm/genesis.json
DATA_DIR: /data
HTTP_HOST: 0.0.0.0
SHUTDOWN_DELAY_MS: '{{ mul .Values.api.shutdownDelaySeconds 1000 }}'
NATS_URL: {{ include "concordat.natsUrl" . }}
NATS_NKEY_FILE: /swarm/nats.nk
{{- with .Values.nats.jetstreamDomain }}
NATS_JETSTREAM_DOMAIN: {{ . | quote }}
{{- end }}
# The broker may start later than they do: its image has to be fetched first.
NATS_WAIT_MS: '300000'
{{- if not (hasPrefix "nats://" .Values.nats.externalUrl) }}
NATS_TLS_CA_FILE: /swarm/ca.pem
{{- end }}
{{- if .Values.api.tls }}
HTTP_TLS_CERT_FILE: /swarm/tls.pem
HTTP_TLS_KEY_FILE: /swarm/tls-key.pem
{{- end }}
{{- if .Values.api.tokens }}
API_TOKENS_FILE: /etc/concordat/tokens.json
{{- end }}
{{- end }}

{{/* Environment variables from several maps: the last one that names a setting wins, also when it sets it to nothing. */}}
{{- define "concordat.env" -}}
{{- $all := dict -}}
{{- range . -}}
{{- range $name, $value := . -}}
{{- $_ := set $all $name $value -}}
{{- end -}}
{{- end -}}
{{- range $name, $value := $all }}
- name: {{ $name }}
  value: {{ include "concordat.text" $value | quote }}
{{- end }}
{{- end }}

{{/* A value as text. Helm's own way makes 1e+06 of a million. */}}
{{- define "concordat.text" -}}
{{- kindIs "string" . | ternary . (toJson .) -}}
{{- end }}

{{/*
Seconds that a pod needs to stop, from maps of settings as concordat.env takes them: (list SECONDS MAP ...). It goes on for SHUTDOWN_DELAY_MS, answers
what it owes within DRAIN_TIMEOUT_MS, and is gone two seconds later. SECONDS if that is more.
*/}}
{{- define "concordat.graceSeconds" -}}
{{- $waits := dict "SHUTDOWN_DELAY_MS" 0 "DRAIN_TIMEOUT_MS" 2000 -}}
{{- range rest . -}}
{{- range $name, $value := . -}}
{{- if and (hasKey $waits $name) (ne (toString $value) "") -}}
{{- $_ := set $waits $name (include "concordat.text" $value | trimAll " \"'" | int) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- max (int (first .)) (div (add $waits.SHUTDOWN_DELAY_MS $waits.DRAIN_TIMEOUT_MS 2999) 1000) -}}
{{- end }}

{{- define "concordat.scheme" -}}
{{- ternary "HTTPS" "HTTP" .Values.api.tls -}}
{{- end }}

{{/* Probes of members and guards. Neither restarts anything because somebody else is away. */}}
{{- define "concordat.probes" -}}
startupProbe:
  httpGet: { path: /livez, port: http, scheme: {{ include "concordat.scheme" . }} }
  periodSeconds: 2
  # A member reads its whole log first.
  failureThreshold: 300
livenessProbe:
  httpGet: { path: /livez, port: http, scheme: {{ include "concordat.scheme" . }} }
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: { path: /readyz, port: http, scheme: {{ include "concordat.scheme" . }} }
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 3
{{- end }}

{{/* Spec of a volume that a pod keeps: (list $ .Values.members.storage). */}}
{{- define "concordat.claim" -}}
{{- $root := index . 0 -}}
{{- $storage := index . 1 -}}
accessModes: [{{ $root.Values.storageAccessMode }}]
{{- with $storage.className }}
storageClassName: {{ . | quote }}
{{- end }}
resources:
  requests:
    storage: {{ $storage.size }}
{{- end }}

{{/* Bytes of an amount, which Kubernetes may write otherwise than the values do. */}}
{{- define "concordat.bytes" -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 -}}
{{- $unit := regexFind "[A-Za-z]*$" . -}}
{{- mulf (trimSuffix $unit . | float64) (get $units $unit | default 0) | printf "%.0f" -}}
{{- end }}

{{/*
Refuses to change the volumes that a StatefulSet makes before an upgrade changes anything: Kubernetes would refuse it halfway.
(list $ NAME CLAIM "members.storage" .Values.members.storage)
*/}}
{{- define "concordat.sameClaim" -}}
{{- $root := index . 0 -}}
{{- $name := index . 1 -}}
{{- $claim := index . 2 -}}
{{- $storage := index . 4 -}}
{{- $mode := $root.Values.storageAccessMode -}}
{{- $set := lookup "apps/v1" "StatefulSet" $root.Release.Namespace $name | default dict -}}
{{- range dig "spec" "volumeClaimTemplates" list $set -}}
{{- $size := .spec.resources.requests.storage -}}
{{- $class := .spec.storageClassName | default "" -}}
{{- $isSame := and (eq (include "concordat.bytes" $size) (include "concordat.bytes" $storage.size)) (eq $class $storage.className) (eq (first .spec.accessModes) $mode) -}}
{{- if and (eq .metadata.name $claim) (not $isSame) -}}
{{- $now := list $size $class (first .spec.accessModes) | compact | join " " -}}
{{- $asked := list $storage.size $storage.className $mode | compact | join " " -}}
{{- $kubectl := printf "kubectl -n %s" $root.Release.Namespace -}}
{{- $pods := until (int $set.spec.replicas) | join " " -}}
{{- $grow := printf "for n in %s; do %s patch pvc %s-%s-$n -p '{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"%s\"}}}}'; done" $pods $kubectl $claim $name $storage.size -}}
{{- $anew := printf "%s delete statefulset %s --cascade=orphan" $kubectl $name -}}
{{- printf "\n\n%s cannot change by an upgrade alone: the volumes were made as (%s), and the values say (%s). Nothing was changed.\nVolumes can grow where their StorageClass allows it. Have them grow, then the StatefulSet made anew while its pods go on, and upgrade again:\n\n  %s\n  %s\n" (index $ 3) $now $asked $grow $anew | fail -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Members that may fail at the same time: floor((n - 1) / 3). */}}
{{- define "concordat.faults" -}}
{{- $members := min .Values.members.founders (.Values.members.replicas | default .Values.members.founders) -}}
{{- div (sub $members 1) 3 -}}
{{- end }}

{{/* Guards and where they listen. */}}
{{- define "concordat.guardPorts" -}}
orchestrator: 8100
security-monitor: 8101
validator: 8102
memory-logger: 8103
{{- end }}

{{/* Everybody that a Secret is made for, as a list in YAML. */}}
{{- define "concordat.identities" -}}
{{- $all := list "authority" "operator" "client" -}}
{{- range $index := until (int .Values.members.founders) -}}
{{- $all = append $all (printf "node-%d" $index) -}}
{{- end -}}
{{- range $guard, $port := include "concordat.guardPorts" . | fromYaml -}}
{{- $all = append $all $guard -}}
{{- end -}}
{{- range $index := until (ternary 0 (int .Values.nats.servers) (ne .Values.nats.externalUrl "")) -}}
{{- $all = append $all (printf "%s-nats-%d" (include "concordat.name" $) $index) -}}
{{- end -}}
{{- toYaml $all -}}
{{- end }}

{{- define "concordat.dnsEgress" -}}
- ports:
    - { port: 53, protocol: UDP }
    - { port: 53, protocol: TCP }
{{- end }}

{{- define "concordat.provisioning" -}}
{{ include "concordat.container" . }}
resources:
  requests: { cpu: 100m, memory: 128Mi }
  limits: { memory: 512Mi }
volumeMounts:
  - { name: swarm, mountPath: /swarm }
  - { name: tmp, mountPath: /tmp }
{{- end }}

{{- define "concordat.testing" -}}
{{ include "concordat.container" . }}
env:
  - name: CONCORDAT_URL
    value: {{ include "concordat.scheme" . | lower }}://{{ include "concordat.name" . }}:8002
  - { name: NODE_EXTRA_CA_CERTS, value: /swarm/ca.pem }
  {{- with .Values.api.testTokenSecret }}
  - name: CONCORDAT_TOKEN
    valueFrom:
      secretKeyRef: { name: {{ . }}, key: token }
  {{- end }}
resources:
  requests: { cpu: 50m, memory: 96Mi }
  limits: { memory: 256Mi }
volumeMounts:
  - { name: client, mountPath: /swarm, readOnly: true }
  - { name: tmp, mountPath: /tmp }
{{- end }}
