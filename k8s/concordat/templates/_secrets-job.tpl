{{/*
Renders a hook Job that creates Secrets, with its account and permissions. The caller adds the containers and volumes.
Arguments: (list $ COMPONENT HOOKS READABLE_SECRETS).
*/}}
{{- define "concordat.secretsJob" -}}
{{- $root := index . 0 -}}
{{- $component := index . 1 -}}
{{- $name := printf "%s-%s" (include "concordat.name" $root) $component -}}
{{- $hook := dict "helm.sh/hook" (index . 2) "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $root $component) | nindent 4 }}
  annotations: {{- merge (dict "helm.sh/hook-weight" "-10") $hook | toYaml | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $root $component) | nindent 4 }}
  annotations: {{- merge (dict "helm.sh/hook-weight" "-10") $hook | toYaml | nindent 4 }}
rules:
  # The Job may create Secrets, but not change or delete them. Kubernetes cannot restrict `create` to specific names.
  - apiGroups: ['']
    resources: [secrets]
    verbs: [create]
  {{- with index . 3 }}
  - apiGroups: ['']
    resources: [secrets]
    verbs: [get]
    resourceNames: {{- toYaml . | nindent 6 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $root $component) | nindent 4 }}
  annotations: {{- merge (dict "helm.sh/hook-weight" "-9") $hook | toYaml | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ $root.Release.Namespace | quote }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: {{- include "concordat.labels" (list $root $component) | nindent 4 }}
  annotations: {{- merge (dict "helm.sh/hook-weight" "0") $hook | toYaml | nindent 4 }}
spec:
  backoffLimit: 6
  activeDeadlineSeconds: 600
  template:
    metadata:
      labels: {{- include "concordat.labels" (list $root $component) | nindent 8 }}
    spec:
      {{- omit (include "concordat.pod" $root | fromYaml) "automountServiceAccountToken" "serviceAccountName" | toYaml | nindent 6 }}
      automountServiceAccountToken: true
      serviceAccountName: {{ $name }}
      # Restart a failed container in the same pod, so that it reuses the keys that were already generated.
      restartPolicy: OnFailure
{{- end }}
