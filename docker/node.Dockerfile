# The image for every container of a pod: the tools, plus Faultline's compiled programs and their dependencies.
ARG TOOLS_IMAGE
FROM ${TOOLS_IMAGE}
LABEL faultline.image=node
COPY app/ /
# An empty volume inherits this mode, so a node can write there as any user and without capabilities.
RUN mkdir -p /data && chmod 1777 /data
WORKDIR /faultline
ENTRYPOINT []
CMD ["node"]
