{{/* Returns the name prefix of all objects in the release. */}}
{{- define "concordat.name" -}}
{{- if contains "concordat" .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-concordat" (.Release.Name | trunc 30 | trimSuffix "-") -}}
{{- end -}}
{{- end }}

{{/* Returns the name of an identity's Secret. Arguments: (list $ "node-0"). */}}
{{- define "concordat.secret" -}}
{{- $root := index . 0 -}}
{{- printf "%s-%s" (include "concordat.secretPrefix" $root) (index . 1) -}}
{{- end }}

{{- define "concordat.secretPrefix" -}}
{{- .Values.identities.secretPrefix | default (include "concordat.name" .) -}}
{{- end }}

{{/* Renders the selector labels of a component, which must never change. Arguments: (list $ "member"). */}}
{{- define "concordat.selector" -}}
{{- $root := index . 0 -}}
app.kubernetes.io/name: concordat
app.kubernetes.io/instance: {{ $root.Release.Name | quote }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end }}

{{/* Renders the labels for all objects of a component. Arguments: (list $ "member"). */}}
{{- define "concordat.labels" -}}
{{- $root := index . 0 -}}
{{ include "concordat.selector" . }}
app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ $root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Returns the image name of an app. Arguments: (list $ "consensus-node"). */}}
{{- define "concordat.image" -}}
{{- $root := index . 0 -}}
{{- printf "%s/%s:%s" $root.Values.image.registry (index . 1) ($root.Values.image.tag | default $root.Chart.AppVersion) -}}
{{- end }}

{{/* Returns "true" if the approvers' page has its own Ingress. */}}
{{- define "concordat.hasApproverIngress" -}}
{{- if dig "ingress" "enabled" false (.Values.approverPage | default dict) }}true{{ end -}}
{{- end }}

{{/* Returns "true" if the approvers' page has its own port and Service. */}}
{{- define "concordat.publishesApprovers" -}}
{{- $isWanted := dig "service" "enabled" false (.Values.approverPage | default dict) -}}
{{- if or $isWanted (include "concordat.hasApproverIngress" .) }}true{{ end -}}
{{- end }}

{{/* Returns the name of the member that serves the approvers' page. */}}
{{- define "concordat.approverMember" -}}
{{- $member := dig "member" "node-0" (.Values.approverPage | default dict) -}}
{{- $count := int (.Values.members.replicas | default .Values.members.founders) -}}
{{- if ge (trimPrefix "node-" $member | int) $count -}}
{{- fail (printf "approverPage.member is %s, but the last member is node-%d" $member (sub $count 1)) -}}
{{- end -}}
{{- $member -}}
{{- end }}

{{/* Renders the fields that all pods of the chart share. */}}
{{- define "concordat.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
serviceAccountName: {{ include "concordat.name" . }}
{{- /* With another policy, every mount would make the keys in the volume group-readable again. */}}
{{- $context := dict "runAsNonRoot" true "fsGroupChangePolicy" "OnRootMismatch" "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- $given := .Values.podSecurityContext | default dict }}
{{- /* `helm upgrade --reuse-values` from 0.4.0 does not apply the defaults in values.yaml. */}}
{{- if not (hasKey $given "runAsNonRoot") }}
{{- $context = merge $context (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) }}
{{- end }}
{{- range $name, $value := $given }}
{{- $_ := set $context $name $value }}
{{- if kindIs "invalid" $value }}
{{- $_ := unset $context $name }}
{{- end }}
{{- end }}
securityContext: {{ toJson $context }}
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

{{/* Renders the init container that copies a pod's identity from its Secret. Arguments: (list $ app). The caller adds the mounts. */}}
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

{{/* Returns the broker's URLs, separated by commas. */}}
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

{{/* Renders the settings that members and guards share, as a YAML map. */}}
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
# The broker may start later than members and guards, because its image must be pulled first.
NATS_WAIT_MS: '300000'
{{- if not (hasPrefix "nats://" .Values.nats.externalUrl) }}
NATS_TLS_CA_FILE: /swarm/ca.pem
{{- end }}
{{- if .Values.api.tls }}
HTTP_TLS_CERT_FILE: /swarm/tls.pem
HTTP_TLS_KEY_FILE: /swarm/tls-key.pem
{{- end }}
{{- if .Values.api.allowAnonymous }}
ALLOW_ANONYMOUS: 'true'
{{- else }}
{{- $generated := and (include "concordat.generatesTokens" .) "/etc/concordat/generated.json" }}
API_TOKENS_FILE: {{ list $generated (and .Values.api.tokens "/etc/concordat/tokens.json") | compact | join "," }}
{{- end }}
{{- end }}

{{/* Returns the name of the Secret with the generated tokens, and of the ConfigMap with api.tokens. */}}
{{- define "concordat.tokensName" -}}
{{ include "concordat.name" . }}-tokens
{{- end }}

{{/* Returns "true" unless api.generateTokens is false. The values of an earlier release lack it. */}}
{{- define "concordat.generatesTokens" -}}
{{- if dig "generateTokens" true .Values.api }}true{{ end -}}
{{- end }}

{{/* Renders the volume with the files of API_TOKENS_FILE. It has only digests, so no member or guard sees a token. */}}
{{- define "concordat.tokensVolume" -}}
name: tokens
projected:
  sources:
    {{- if include "concordat.generatesTokens" . }}
    - secret:
        name: {{ include "concordat.tokensName" . }}
        items: [{ key: tokens.json, path: generated.json }]
    {{- end }}
    {{- if .Values.api.tokens }}
    - configMap:
        name: {{ include "concordat.tokensName" . }}
    {{- end }}
{{- end }}

{{/* Renders environment variables from a list of maps. Later maps override earlier maps, even with an empty value. */}}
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

{{/* Converts a value to a string. Helm's default conversion would print one million as 1e+06. */}}
{{- define "concordat.text" -}}
{{- kindIs "string" . | ternary . (toJson .) -}}
{{- end }}

{{/*
Returns a pod's termination grace period in seconds: SHUTDOWN_DELAY_MS + DRAIN_TIMEOUT_MS + 2 s, rounded up, but at least
SECONDS. Arguments: (list SECONDS MAP ...), with the same maps of settings as for concordat.env.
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

{{/* Renders the probes of members and guards. No probe restarts a pod because another process is down. */}}
{{- define "concordat.probes" -}}
startupProbe:
  httpGet: { path: /livez, port: http, scheme: {{ include "concordat.scheme" . }} }
  periodSeconds: 2
  # Allow ten minutes, because a member reads its whole log before it responds.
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

{{/* Renders the spec of a PersistentVolumeClaim. Arguments: (list $ .Values.members.storage). */}}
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

{{/* Converts a quantity to bytes for comparison, because Kubernetes may store it in a different unit than the values use. */}}
{{- define "concordat.bytes" -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 -}}
{{- $unit := regexFind "[A-Za-z]*$" . -}}
{{- mulf (trimSuffix $unit . | float64) (get $units $unit | default 0) | printf "%.0f" -}}
{{- end }}

{{/*
Fails if an upgrade would change a StatefulSet's volume claim template. Without this check, Kubernetes would reject the
StatefulSet after other objects had already been upgraded.
Arguments: (list $ NAME CLAIM "members.storage" .Values.members.storage)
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
{{- $requested := list $storage.size $storage.className $mode | compact | join " " -}}
{{- $kubectl := printf "kubectl -n %s" $root.Release.Namespace -}}
{{- $pods := until (int $set.spec.replicas) | join " " -}}
{{- $grow := printf "for n in %s; do %s patch pvc %s-%s-$n -p '{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"%s\"}}}}'; done" $pods $kubectl $claim $name $storage.size -}}
{{- $recreate := printf "%s delete statefulset %s --cascade=orphan" $kubectl $name -}}
{{- printf "\n\n%s cannot be changed by an upgrade alone: the volumes were created as (%s), but the values specify (%s). Nothing was changed.\nIf their StorageClass allows expansion, run these commands to expand the volumes and delete the StatefulSet while its pods keep running, then upgrade again:\n\n  %s\n  %s\n" (index $ 3) $now $requested $grow $recreate | fail -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Returns the number of operator keys to generate. The default is the least number that the threshold allows. */}}
{{- define "concordat.operators" -}}
{{- .Values.identities.operators | default .Values.identities.operatorThreshold | default 1 | int -}}
{{- end }}

{{/* Returns the number of members that may fail at the same time: floor((n - 1) / 3). */}}
{{- define "concordat.faults" -}}
{{- $members := min .Values.members.founders (.Values.members.replicas | default .Values.members.founders) -}}
{{- div (sub $members 1) 3 -}}
{{- end }}

{{/* Renders the HTTP port of each guard, as a YAML map. */}}
{{- define "concordat.guardPorts" -}}
orchestrator: 8100
security-monitor: 8101
validator: 8102
memory-logger: 8103
{{- end }}

{{/* Renders the names of all identities that get a Secret, as a YAML list. */}}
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
{{- /* For an external broker, the Job stores the configurations of the default servers. */ -}}
{{- if .Values.nats.externalUrl -}}
{{- $all = concat $all (list "nats-0" "nats-1" "nats-2") -}}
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
{{- if .Values.identities.snapshotVolume }}
# The Job loads the whole state, as a member does.
resources: {{- toYaml .Values.members.resources | nindent 2 }}
{{- else }}
resources:
  requests: { cpu: 100m, memory: 128Mi }
  limits: { memory: 512Mi }
{{- end }}
volumeMounts:
  - { name: swarm, mountPath: /swarm }
  - { name: tmp, mountPath: /tmp }
  {{- if .Values.identities.snapshotVolume }}
  - { name: snapshot, mountPath: /snapshot, readOnly: true }
  {{- end }}
{{- end }}
