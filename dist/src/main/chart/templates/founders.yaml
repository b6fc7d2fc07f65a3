# Outlives "helm uninstall", as the disks do: a cluster that has grown and is installed again still has its first founders.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-founders
  labels: {{- include "lockstep.labels" . | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
data: {founders: "{{ include "lockstep.founders" . }}"}
