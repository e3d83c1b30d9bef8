# The permissions for --on kubernetes. Each run creates a namespace, so they apply to the whole cluster, and they amount
# to control over it. Use a test cluster.
#   kubectl apply -f kubernetes-cluster-role.yaml
#   kubectl create clusterrolebinding faultline --clusterrole=faultline --user=USER
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: faultline
rules:
  - { apiGroups: [""], resources: [namespaces], verbs: [create, list, delete] }
  - { apiGroups: [""], resources: [pods], verbs: [create, get, list, watch] }
  - { apiGroups: [""], resources: [pods/ephemeralcontainers], verbs: [update] }
  - { apiGroups: [""], resources: [pods/exec], verbs: [create, get] }
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
  # Only the early check of the image's CPU architecture needs this rule.
  - { apiGroups: [""], resources: [nodes], verbs: [list] }
