{{- define "lockstep.labels" -}}
app.kubernetes.io/name: lockstep
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- /* The host of a member, by its name: the same for all members, and in certificates. */}}
{{- define "lockstep.domain" -}}
{{ .Release.Name }}-peers.{{ .Release.Namespace }}.svc
{{- end }}

{{- /* The namespaces from which clients are admitted, separated by blanks. Empty if everybody is admitted. */}}
{{- define "lockstep.clientNamespaces" }}
{{- $listed := .Values.clientNamespaces | default list }}
{{- if not (or (has "*" $listed) (include "lockstep.staysOpen" .)) }}
{{- prepend $listed .Release.Namespace | uniq | join " " }}
{{- end }}
{{- end }}
