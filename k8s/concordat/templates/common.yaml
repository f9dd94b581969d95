# The pods do not use the Kubernetes API, so this account has no permissions and its token is not mounted.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "concordat.name" . }}
  labels: {{- include "concordat.labels" (list $ "common") | nindent 4 }}
automountServiceAccountToken: false
