import { redisContract } from "./redis.contract.ts";

redisContract("valkey");
