# A node of the replicated store; compose.yaml runs three. See store/docs/node.md.
FROM node:26-bookworm-slim AS build
WORKDIR /synod
COPY package.json package-lock.json ./
COPY store/package.json store/
COPY scripts/action/package.json scripts/action/
RUN npm ci --ignore-scripts
COPY tsconfig.json tsconfig.build.json register.mjs ./
COPY scripts scripts
COPY spec spec
COPY model-check model-check
COPY src src
COPY store/tsconfig.build.json store/
COPY store/src store/src
RUN npm run -s build && npm prune --omit=dev --ignore-scripts

FROM node:26-bookworm-slim
ENV NODE_ENV=production
COPY --from=build /synod/package.json /synod/
COPY --from=build /synod/node_modules /synod/node_modules
COPY --from=build /synod/dist /synod/dist
COPY --from=build /synod/store/package.json /synod/store/
COPY --from=build /synod/store/dist /synod/store/dist
# A new volume takes over whom this folder belongs to.
RUN mkdir /data && chown node:node /data
USER node
VOLUME /data
# Clients, other nodes, health and metrics.
EXPOSE 7001 7101 7201
HEALTHCHECK --interval=5s --timeout=3s --start-period=10s \
  CMD ["node", "-e", "fetch('http://127.0.0.1:7201/health').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["node", "/synod/dist/cli/main.js"]
CMD ["node", "--config", "/etc/synod/node.json"]
