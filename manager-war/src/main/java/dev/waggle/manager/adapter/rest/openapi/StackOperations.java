package dev.waggle.manager.adapter.rest.openapi;

import dev.waggle.manager.adapter.rest.stack.RunsResource;
import dev.waggle.manager.adapter.rest.stack.ServiceComposeResource;
import dev.waggle.manager.adapter.rest.stack.StacksResource;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.model.stack.CopyPlan;
import dev.waggle.model.stack.CopyRequest;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.RevisionChanges;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.RevisionText;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackDefaults;
import dev.waggle.model.stack.StackDeployed;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.values.ValueContents;
import dev.waggle.model.values.ValueRow;
import dev.waggle.model.values.ValuesRequest;
import dev.waggle.protocol.Paths;

/** The OpenAPI description of the routes for stacks. */
final class StackOperations {
  private static final String STACK = Paths.STACKS + "/{stack}/";
  private static final String RUN = Paths.RUNS + "/{name}/";
  private static final String REFUSED =
      "Nothing was done. For a mistake in the files the body also has Notes, and Missing: the files and variables to send.";
  private static final String CHANGED =
      "The result would not be that of the plan with this Check. Nothing was done.";
  private static final String WITH_VALUES = "Write the stack's values in place of their names.";
  private static final String SEARCH =
      "It needs no leader. Each frame is a line with its time and details, oldest first. Warnings come last, with the detail dev.waggle.warning.";

  private StackOperations() {}

  private static void search(Operation operation) {
    operation
        .text("since", "Only lines since this Unix timestamp.")
        .text("until", "Only lines up to this Unix timestamp.")
        .text("grep", "Only lines with this plain text.")
        .flag("ignoreCase", "Find the text in any case.")
        .number("before", "Add this many lines of the task before each match.")
        .number("after", "Add this many lines of the task after each match.")
        .text("tail", "The number of found lines from the end of each task's log, or `all`.")
        .text("task", "Only the task with this id. May be repeated.")
        .sends(
            "application/vnd.docker.multiplexed-stream",
            Shapes.BYTES,
            "Docker's frames, also for a task with a TTY.");
  }

  static void addTo(OpenApi api) {
    api.section("Stacks", "Compose files, deployed in one transaction and rolled back as a whole.");
    api.post(
            STACK + "plan",
            "planStack",
            "Says what a deploy of these files would change. Files maps paths to base64. The manager reads nothing else.")
        .takes(DeployRequest.class)
        .mayAnswer(400, REFUSED)
        .answers(StacksResource.PlannedStack.class);
    api.post(
            STACK + "deploy",
            "deployStack",
            "Writes all objects of the stack and a revision, or nothing. It does not wait for the rollout. With Check it is safe to repeat.")
        .takes(DeployRequest.class)
        .mayAnswer(400, REFUSED)
        .mayAnswer(409, CHANGED)
        .answers(StackDeployed.class);
    api.post(STACK + "rollback/plan", "planStackRollback", "Says what a rollback would change.")
        .takes(RollbackRequest.class)
        .answers(StacksResource.PlannedStack.class);
    api.post(
            STACK + "rollback",
            "rollBackStack",
            "Restores a revision, as a new one. The default is the newest earlier one that converged. With From, only that revision is undone, unless a later one has changed its services.")
        .takes(RollbackRequest.class)
        .mayAnswer(409, CHANGED)
        .answers(StackDeployed.class);
    api.post(
            STACK + "stop",
            "stopStack",
            "Stops these services, or all. It does not wait. Files that tasks have written beside their code need UseData, also for a restart.")
        .takes(ServiceNames.class)
        .answers(ServiceNames.class);
    api.post(
            STACK + "start",
            "startStack",
            "Starts these services, or all, and the stopped ones that they depend on. It names those to wait for.")
        .takes(ServiceNames.class)
        .answers(ServiceNames.class);
    api.post(STACK + "restart", "restartStack", "The same, and it replaces the tasks that run.")
        .takes(ServiceNames.class)
        .answers(ServiceNames.class);
    search(
        api.get(
                STACK + "logs",
                "searchStackLogs",
                "Searches the live and kept logs of a stack, also of a removed one. " + SEARCH)
            .text("service", "Only this service, by its full name. May be repeated."));
    search(
        api.get(
            Paths.V1 + "/services/{name}/logs",
            "searchServiceLogs",
            "Searches the live and kept logs of a service, also of a removed one. " + SEARCH));
    api.delete(
            STACK + "logs",
            "deleteStackLogs",
            "Deletes the kept logs of a stack that has been removed. A node that is away does so when it returns.")
        .mayAnswer(409, "The stack still has services.")
        .answersNothing(204);
    api.get(
            STACK + "progress",
            "stackProgress",
            "Says how far each service is, whatever the revision.")
        .lists(StackStatus.Part.class);
    api.get(
            STACK + "status",
            "stackStatus",
            "Says how far the rollout is, and what others have changed since. Decide by Verdict, State and Reasons, not by Text. Later versions may add reasons.")
        .number(
            "revision", "Answer for this revision, unless a later one has changed its services.")
        .answers(StackStatus.class);
    api.get(
            STACK + "defaults",
            "stackDefaults",
            "Says which dialect a deploy takes and what it keeps, also for a new or removed stack.")
        .answers(StackDefaults.class);
    api.get(
            STACK + "kept",
            "keptStackInputs",
            "Names the files and variables that a deploy keeps, and the choice of files and profiles. It has no values.")
        .answers(KeptNames.class);
    api.get(
            STACK + "values",
            "listStackValues",
            "Names the stack's values, with who has changed each and when.")
        .lists(ValueRow.class);
    api.get(
            STACK + "values/content",
            "readStackValues",
            "Returns the stack's values with their content. Neither a stack's key nor the console may call it.")
        .answers(ValueContents.class);
    api.post(
            STACK + "values/plan",
            "planStackValues",
            "Says what these changes of values would change.")
        .takes(ValuesRequest.class)
        .mayAnswer(400, REFUSED)
        .answers(StacksResource.PlannedStack.class);
    api.post(
            STACK + "values",
            "setStackValues",
            "Changes values, and the services that use them. It builds nothing, and does not wait for the rollout.")
        .takes(ValuesRequest.class)
        .mayAnswer(400, REFUSED)
        .mayAnswer(409, CHANGED)
        .answers(StackDeployed.class);
    api.delete(
            STACK + "values",
            "deleteStackValues",
            "Deletes the values of a stack that has been removed.")
        .mayAnswer(409, "The stack still has services.")
        .answersNothing(204);
    api.get(STACK + "revisions", "listStackRevisions", "Lists the revisions, newest first.")
        .lists(RevisionSummary.class);
    api.get(
            STACK + "changes",
            "listStackChanges",
            "Says what each revision has changed, newest first. Of lists and maps it names only the keys of labels.")
        .lists(RevisionChanges.class);
    api.get(
            STACK + "changes/details",
            "listStackChangesInDetail",
            "The same, with the entries that a plan names, such as variables and mounts.")
        .lists(RevisionChanges.class);
    api.get(
            STACK + "revisions/{revision}",
            "stackRevision",
            "Returns the Compose files of a revision. Of other files and of variables it has only the names.")
        .answers(RevisionText.class);
    api.get(Paths.SITES, "listSites", "Says what each site has last answered to this manager.")
        .lists(SiteStatus.class);
    api.post(
            Paths.SITES + "/check/{stack}",
            "checkSites",
            "Requests the stack's sites after a rollout. Repeat it with the same ID while one is pending. One that fails marks the revision as failed.")
        .takes(SiteCheck.Request.class)
        .mayAnswer(409, "The revision is not the newest.")
        .answers(SiteCheck.class);
    api.get(STACK + "export", "exportStack", "Writes what runs as a Compose file.")
        .flag("values", WITH_VALUES)
        .sends("text/plain", Shapes.TEXT, "YAML. Secrets and configs are external.");
    api.get(
            Paths.COMPOSE_OF_SERVICE,
            "exportService",
            "Writes one service as a Compose file, also one outside stacks.")
        .flag("values", WITH_VALUES)
        .answers(ServiceComposeResource.ComposeText.class);
    api.post(
            RUN + "create",
            "createRun",
            "Creates a one-off job of this name from a service. Its task gets ready, and waits.")
        .takes(RunRequest.class)
        .mayAnswer(409, "Without a command it would start a second server on data in use.")
        .answers(RunsResource.OneOffJob.class);
    api.post(
            STACK + "run",
            "createRunFromFiles",
            "Creates such a job from a service of these files. It changes no deployed service.")
        .takes(FileRunRequest.class)
        .mayAnswer(400, REFUSED)
        .mayAnswer(409, "It would start a second server on data in use, or miss its data.")
        .answers(StacksResource.CreatedRun.class);
    api.post(
            STACK + "restore/plan",
            "planCopy",
            "Says what the backups of another stack would replace in this one, and what would stop.")
        .takes(CopyRequest.class)
        .answers(CopyPlan.class);
    api.post(
            STACK + "restore",
            "stopForCopy",
            "Stops those services, as a reset does. Only a start that names them ends that.")
        .takes(CopyRequest.class)
        .answers(CopyPlan.class);
    api.post(
            STACK + "restore/run",
            "createCopyRun",
            "Creates the one-off job that loads a snapshot of the other stack into this one.")
        .takes(CopyRequest.Run.class)
        .answers(StacksResource.CreatedRun.class);
    api.post(
            RUN + "start/{id}",
            "startRun",
            "Starts the task with this full id. Attach to its container first.")
        .answers(RunsResource.OneOffJob.class);
    api.post(RUN + "renew", "renewRun", "Keeps the job from being removed for another minute.")
        .answers(RunsResource.OneOffJob.class);
  }
}
