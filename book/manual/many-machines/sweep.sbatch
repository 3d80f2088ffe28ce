#!/bin/sh
#SBATCH --job-name=prova-sweep
#SBATCH --array=1-64
#SBATCH --cpus-per-task=1
prova sweep "$@" --shard "$SLURM_ARRAY_TASK_ID/64" --out results --threads "$SLURM_CPUS_PER_TASK"
