# The permissions for testing an existing workload. Apply this in the workload's namespace, and bind it to your user:
#   kubectl -n NAMESPACE apply -f kubernetes-role.yaml
#   kubectl -n NAMESPACE create rolebinding faultline --role=faultline --user=USER
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: faultline
rules:
  - { apiGroups: [""], resources: [pods], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [pods/ephemeralcontainers], verbs: [update] }
  - { apiGroups: [""], resources: [pods/exec], verbs: [create, get] }
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
  # Only network faults through Services need these two rules.
  - { apiGroups: [""], resources: [services], verbs: [list] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list] }
  # Only the faults kill and terminate need this rule.
  - { apiGroups: [""], resources: [pods], verbs: [delete] }
