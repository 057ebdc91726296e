package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.broker.Access.Wish;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that every request is denied to a user without permissions, and allowed with the minimum permissions and to an
 * administrator.
 */
class RequestPermissionsTest {

    /** Kafka's authorization errors: for a topic, a group, the cluster, a transactional id and a delegation token. */
    private static final Pattern AUTHORIZATION_ERROR = Pattern.compile("errorCode=(29|30|31|53|65)\\b");

    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";
    private static final String ID = "payments-1";

    /**
     * @param required the permissions without which the request is denied: operation, resource type and resource name
     * @param visible text that only an authorized user's response contains, for requests that filter their response;
     *     null for requests that return an error
     */
    record Row(ApiKeys api, ApiMessage request, List<String> required, String visible) {

        @Override
        public String toString() {
            return api + " " + required;
        }
    }

    @TempDir
    private static Path data;

    private static BrokerServer broker;

    @BeforeAll
    static void start() throws IOException {
        broker = start(data, Map.of());
    }

    /** Starts a broker with the topic, the group, the transactional id and the token that the rows refer to. */
    static BrokerServer start(Path directory, Map<String, String> extraSettings) throws IOException {
        Map<String, String> settings = new HashMap<>(extraSettings);
        settings.putAll(Map.of(
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "super.users",
                "User:root",
                "delegation.token.secret.key",
                "secret"));
        BrokerServer started = BrokerServer.start(BrokerConfig.with(directory, settings));
        try (WireClient root = connectAs(started, "User:root")) {
            root.call(ApiKeys.CREATE_TOPICS, ApiKeys.CREATE_TOPICS.latestVersion(), createTopics(TOPIC));
            root.call(ApiKeys.INIT_PRODUCER_ID, 4, initProducerId(ID));
            root.call(ApiKeys.OFFSET_COMMIT, 8, offsetCommit());
            root.call(ApiKeys.CREATE_DELEGATION_TOKEN, 3, new CreateDelegationTokenRequestData());
        }
        return started;
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** Authenticates as in-process clients do, which declare their own principal. */
    static WireClient connectAs(BrokerServer broker, String principal) throws IOException {
        Map<String, String> settings = broker.clientSettings(principal);
        Matcher secret = Pattern.compile("password=\"([^\"]+)\"").matcher(settings.get("sasl.jaas.config"));
        assertThat(secret.find()).isTrue();
        WireClient client = new WireClient(settings.get("bootstrap.servers"));
        client.call(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
        ApiMessage response = client.call(
                ApiKeys.SASL_AUTHENTICATE,
                2,
                new SaslAuthenticateRequestData()
                        .setAuthBytes(("\0" + principal + "\0" + secret.group(1)).getBytes(StandardCharsets.UTF_8)));
        assertThat(response.toString()).contains("errorCode=0");
        return client;
    }

    private static Row row(ApiKeys api, ApiMessage request, String... required) {
        return new Row(api, request, List.of(required), null);
    }

    private static Row filteredRow(String visible, ApiKeys api, ApiMessage request, String... required) {
        return new Row(api, request, List.of(required), visible);
    }

    static Stream<Row> rows() {
        return Stream.of(
                row(
                        ApiKeys.API_VERSIONS,
                        new ApiVersionsRequestData()
                                .setClientSoftwareName("test")
                                .setClientSoftwareVersion("1")),
                row(ApiKeys.SASL_HANDSHAKE, new SaslHandshakeRequestData().setMechanism("PLAIN")),
                row(ApiKeys.SASL_AUTHENTICATE, new SaslAuthenticateRequestData()),
                row(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId(GROUP)
                                .setSubscribedTopicNames(List.of(TOPIC)),
                        "READ GROUP " + GROUP,
                        "DESCRIBE TOPIC " + TOPIC),
                row(
                        ApiKeys.SHARE_GROUP_HEARTBEAT,
                        new ShareGroupHeartbeatRequestData().setGroupId(GROUP).setSubscribedTopicNames(List.of(TOPIC)),
                        "READ GROUP " + GROUP,
                        "DESCRIBE TOPIC " + TOPIC),
                row(
                        ApiKeys.STREAMS_GROUP_HEARTBEAT,
                        new StreamsGroupHeartbeatRequestData()
                                .setGroupId(GROUP)
                                .setTopology(new StreamsGroupHeartbeatRequestData.Topology()
                                        .setSubtopologies(List.of(new StreamsGroupHeartbeatRequestData.Subtopology()
                                                .setSourceTopics(List.of(TOPIC))))),
                        "READ GROUP " + GROUP,
                        "DESCRIBE TOPIC " + TOPIC),
                row(
                        ApiKeys.CONSUMER_GROUP_DESCRIBE,
                        new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP)),
                        "DESCRIBE GROUP " + GROUP),
                row(
                        ApiKeys.SHARE_GROUP_DESCRIBE,
                        new ShareGroupDescribeRequestData().setGroupIds(List.of(GROUP)),
                        "DESCRIBE GROUP " + GROUP),
                row(
                        ApiKeys.STREAMS_GROUP_DESCRIBE,
                        new StreamsGroupDescribeRequestData().setGroupIds(List.of(GROUP)),
                        "DESCRIBE GROUP " + GROUP),
                row(
                        ApiKeys.SHARE_FETCH,
                        new ShareFetchRequestData().setGroupId(GROUP).setMemberId("m"),
                        "READ GROUP " + GROUP),
                row(
                        ApiKeys.SHARE_ACKNOWLEDGE,
                        new ShareAcknowledgeRequestData().setGroupId(GROUP).setMemberId("m"),
                        "READ GROUP " + GROUP),
                row(
                        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                        new DescribeShareGroupOffsetsRequestData()
                                .setGroups(List.of(
                                        new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                                                .setGroupId(GROUP)
                                                .setTopics(List.of(
                                                        new DescribeShareGroupOffsetsRequestData
                                                                        .DescribeShareGroupOffsetsRequestTopic()
                                                                .setTopicName(TOPIC)
                                                                .setPartitions(List.of(0)))))),
                        "DESCRIBE GROUP " + GROUP,
                        "DESCRIBE TOPIC " + TOPIC),
                row(
                        ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                        new AlterShareGroupOffsetsRequestData().setGroupId(GROUP),
                        "READ GROUP " + GROUP),
                row(
                        ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                        new DeleteShareGroupOffsetsRequestData().setGroupId(GROUP),
                        "DELETE GROUP " + GROUP),
                row(
                        ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
                        new InitializeShareGroupStateRequestData()
                                .setGroupId(GROUP)
                                .setTopics(List.of(new InitializeShareGroupStateRequestData.InitializeStateData()
                                        .setPartitions(
                                                List.of(new InitializeShareGroupStateRequestData.PartitionData())))),
                        "CLUSTER_ACTION CLUSTER kafka-cluster"),
                row(
                        ApiKeys.READ_SHARE_GROUP_STATE,
                        new ReadShareGroupStateRequestData()
                                .setGroupId(GROUP)
                                .setTopics(List.of(new ReadShareGroupStateRequestData.ReadStateData()
                                        .setPartitions(List.of(new ReadShareGroupStateRequestData.PartitionData())))),
                        "CLUSTER_ACTION CLUSTER kafka-cluster"),
                row(
                        ApiKeys.WRITE_SHARE_GROUP_STATE,
                        new WriteShareGroupStateRequestData()
                                .setGroupId(GROUP)
                                .setTopics(List.of(new WriteShareGroupStateRequestData.WriteStateData()
                                        .setPartitions(List.of(new WriteShareGroupStateRequestData.PartitionData())))),
                        "CLUSTER_ACTION CLUSTER kafka-cluster"),
                row(
                        ApiKeys.DELETE_SHARE_GROUP_STATE,
                        new DeleteShareGroupStateRequestData()
                                .setGroupId(GROUP)
                                .setTopics(List.of(new DeleteShareGroupStateRequestData.DeleteStateData()
                                        .setPartitions(List.of(new DeleteShareGroupStateRequestData.PartitionData())))),
                        "CLUSTER_ACTION CLUSTER kafka-cluster"),
                row(
                        ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
                        new ReadShareGroupStateSummaryRequestData()
                                .setGroupId(GROUP)
                                .setTopics(List.of(new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                                        .setPartitions(
                                                List.of(new ReadShareGroupStateSummaryRequestData.PartitionData())))),
                        "CLUSTER_ACTION CLUSTER kafka-cluster"),
                row(ApiKeys.PRODUCE, produce(), "WRITE TOPIC " + TOPIC),
                row(ApiKeys.FETCH, fetch(), "READ TOPIC " + TOPIC),
                row(
                        ApiKeys.LIST_OFFSETS,
                        new ListOffsetsRequestData()
                                .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                                        .setName(TOPIC)
                                        .setPartitions(List.of(
                                                new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1))))),
                        "DESCRIBE TOPIC " + TOPIC),
                row(ApiKeys.OFFSET_FOR_LEADER_EPOCH, offsetForLeaderEpoch(), "DESCRIBE TOPIC " + TOPIC),
                row(
                        ApiKeys.METADATA,
                        new MetadataRequestData()
                                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(TOPIC))),
                        "DESCRIBE TOPIC " + TOPIC),
                filteredRow(
                        "name='" + TOPIC + "'",
                        ApiKeys.METADATA,
                        new MetadataRequestData().setTopics(null),
                        "DESCRIBE TOPIC " + TOPIC),
                row(
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                        new DescribeTopicPartitionsRequestData()
                                .setTopics(
                                        List.of(new DescribeTopicPartitionsRequestData.TopicRequest().setName(TOPIC))),
                        "DESCRIBE TOPIC " + TOPIC),
                row(ApiKeys.CREATE_TOPICS, createTopics("made-" + TOPIC), "CREATE TOPIC made-" + TOPIC),
                row(ApiKeys.CREATE_TOPICS, createTopics("made-too"), "CREATE CLUSTER kafka-cluster"),
                row(
                        ApiKeys.DELETE_TOPICS,
                        new DeleteTopicsRequestData()
                                .setTimeoutMs(1000)
                                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName("absent"))),
                        "DELETE TOPIC absent"),
                row(ApiKeys.CREATE_PARTITIONS, createPartitions(), "ALTER TOPIC " + TOPIC),
                row(
                        ApiKeys.DELETE_RECORDS,
                        new DeleteRecordsRequestData()
                                .setTimeoutMs(1000)
                                .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                                        .setName(TOPIC)
                                        .setPartitions(
                                                List.of(new DeleteRecordsRequestData.DeleteRecordsPartition())))),
                        "DELETE TOPIC " + TOPIC),
                row(
                        ApiKeys.DESCRIBE_PRODUCERS,
                        new DescribeProducersRequestData()
                                .setTopics(new DescribeProducersRequestData.TopicRequestCollection(
                                        List.of(new DescribeProducersRequestData.TopicRequest()
                                                        .setName(TOPIC)
                                                        .setPartitionIndexes(List.of(0)))
                                                .iterator())),
                        "READ TOPIC " + TOPIC),
                row(
                        ApiKeys.FIND_COORDINATOR,
                        new FindCoordinatorRequestData().setCoordinatorKeys(List.of(GROUP)),
                        "DESCRIBE GROUP " + GROUP),
                row(
                        ApiKeys.FIND_COORDINATOR,
                        new FindCoordinatorRequestData().setKeyType((byte) 1).setCoordinatorKeys(List.of(ID)),
                        "DESCRIBE TRANSACTIONAL_ID " + ID),
                row(
                        ApiKeys.JOIN_GROUP,
                        new JoinGroupRequestData()
                                .setGroupId(GROUP)
                                .setProtocolType("consumer")
                                .setSessionTimeoutMs(10_000)
                                .setRebalanceTimeoutMs(10_000),
                        "READ GROUP " + GROUP),
                row(
                        ApiKeys.SYNC_GROUP,
                        new SyncGroupRequestData().setGroupId(GROUP).setMemberId("m"),
                        "READ GROUP " + GROUP),
                row(
                        ApiKeys.HEARTBEAT,
                        new HeartbeatRequestData().setGroupId(GROUP).setMemberId("m"),
                        "READ GROUP " + GROUP),
                row(
                        ApiKeys.LEAVE_GROUP,
                        new LeaveGroupRequestData()
                                .setGroupId(GROUP)
                                .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId("m"))),
                        "READ GROUP " + GROUP),
                row(ApiKeys.OFFSET_COMMIT, offsetCommit(), "READ GROUP " + GROUP, "READ TOPIC " + TOPIC),
                row(
                        ApiKeys.OFFSET_FETCH,
                        new OffsetFetchRequestData()
                                .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                        .setGroupId(GROUP)
                                        .setTopics(null))),
                        "DESCRIBE GROUP " + GROUP),
                row(ApiKeys.OFFSET_DELETE, offsetDelete(), "DELETE GROUP " + GROUP, "READ TOPIC " + TOPIC),
                row(
                        ApiKeys.DESCRIBE_GROUPS,
                        new DescribeGroupsRequestData().setGroups(List.of(GROUP)),
                        "DESCRIBE GROUP " + GROUP),
                filteredRow(
                        "groupId='" + GROUP + "'",
                        ApiKeys.LIST_GROUPS,
                        new ListGroupsRequestData(),
                        "DESCRIBE GROUP " + GROUP),
                row(
                        ApiKeys.DELETE_GROUPS,
                        new DeleteGroupsRequestData().setGroupsNames(List.of("absent")),
                        "DELETE GROUP absent"),
                row(ApiKeys.INIT_PRODUCER_ID, initProducerId(ID), "WRITE TRANSACTIONAL_ID " + ID),
                row(ApiKeys.INIT_PRODUCER_ID, initProducerId(null), "IDEMPOTENT_WRITE CLUSTER kafka-cluster"),
                row(ApiKeys.INIT_PRODUCER_ID, initProducerId(null), "WRITE TOPIC other"),
                row(ApiKeys.ADD_PARTITIONS_TO_TXN, addPartitionsToTxn(), "CLUSTER_ACTION CLUSTER kafka-cluster"),
                row(
                        ApiKeys.ADD_OFFSETS_TO_TXN,
                        new AddOffsetsToTxnRequestData().setTransactionalId(ID).setGroupId(GROUP),
                        "WRITE TRANSACTIONAL_ID " + ID,
                        "READ GROUP " + GROUP),
                row(
                        ApiKeys.TXN_OFFSET_COMMIT,
                        txnOffsetCommit(),
                        "WRITE TRANSACTIONAL_ID " + ID,
                        "READ GROUP " + GROUP,
                        "READ TOPIC " + TOPIC),
                row(ApiKeys.END_TXN, new EndTxnRequestData().setTransactionalId(ID), "WRITE TRANSACTIONAL_ID " + ID),
                row(ApiKeys.WRITE_TXN_MARKERS, writeTxnMarkers(), "ALTER CLUSTER kafka-cluster"),
                row(ApiKeys.WRITE_TXN_MARKERS, writeTxnMarkers(), "CLUSTER_ACTION CLUSTER kafka-cluster"),
                row(
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        new DescribeTransactionsRequestData().setTransactionalIds(List.of(ID)),
                        "DESCRIBE TRANSACTIONAL_ID " + ID),
                filteredRow(
                        "transactionalId='" + ID + "'",
                        ApiKeys.LIST_TRANSACTIONS,
                        new ListTransactionsRequestData(),
                        "DESCRIBE TRANSACTIONAL_ID " + ID),
                row(ApiKeys.DESCRIBE_CONFIGS, describeConfigs(2, TOPIC), "DESCRIBE_CONFIGS TOPIC " + TOPIC),
                row(ApiKeys.DESCRIBE_CONFIGS, describeConfigs(4, "1"), "DESCRIBE_CONFIGS CLUSTER kafka-cluster"),
                row(
                        ApiKeys.ALTER_CONFIGS,
                        new AlterConfigsRequestData()
                                .setValidateOnly(true)
                                .setResources(new AlterConfigsRequestData.AlterConfigsResourceCollection(
                                        List.of(new AlterConfigsRequestData.AlterConfigsResource()
                                                        .setResourceType((byte) 2)
                                                        .setResourceName(TOPIC))
                                                .iterator())),
                        "ALTER_CONFIGS TOPIC " + TOPIC),
                row(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        incrementalAlterConfigs(2, TOPIC),
                        "ALTER_CONFIGS TOPIC " + TOPIC),
                row(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        incrementalAlterConfigs(4, "1"),
                        "ALTER_CONFIGS CLUSTER kafka-cluster"),
                row(
                        ApiKeys.LIST_CONFIG_RESOURCES,
                        new ListConfigResourcesRequestData(),
                        "DESCRIBE_CONFIGS CLUSTER kafka-cluster"),
                row(
                        ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                        new DescribeClientQuotasRequestData(),
                        "DESCRIBE_CONFIGS CLUSTER kafka-cluster"),
                row(
                        ApiKeys.ALTER_CLIENT_QUOTAS,
                        new AlterClientQuotasRequestData()
                                .setValidateOnly(true)
                                .setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
                                        .setEntity(List.of(new AlterClientQuotasRequestData.EntityData()
                                                .setEntityType("user")
                                                .setEntityName("ann"))))),
                        "ALTER_CONFIGS CLUSTER kafka-cluster"),
                filteredRow(
                        "clusterAuthorizedOperations=256",
                        ApiKeys.DESCRIBE_CLUSTER,
                        new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true),
                        "DESCRIBE CLUSTER kafka-cluster"),
                row(
                        ApiKeys.DESCRIBE_LOG_DIRS,
                        new DescribeLogDirsRequestData().setTopics(null),
                        "DESCRIBE CLUSTER kafka-cluster"),
                row(ApiKeys.ALTER_REPLICA_LOG_DIRS, alterReplicaLogDirs(), "ALTER CLUSTER kafka-cluster"),
                row(
                        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                        new AlterPartitionReassignmentsRequestData(),
                        "ALTER CLUSTER kafka-cluster"),
                row(
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                        new ListPartitionReassignmentsRequestData().setTopics(null),
                        "DESCRIBE CLUSTER kafka-cluster"),
                row(
                        ApiKeys.ELECT_LEADERS,
                        new ElectLeadersRequestData().setTopicPartitions(null),
                        "ALTER CLUSTER kafka-cluster"),
                row(
                        ApiKeys.DESCRIBE_QUORUM,
                        new DescribeQuorumRequestData()
                                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                                        .setTopicName("__cluster_metadata")
                                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData())))),
                        "DESCRIBE CLUSTER kafka-cluster"),
                row(ApiKeys.UPDATE_FEATURES, new UpdateFeaturesRequestData(), "ALTER CLUSTER kafka-cluster"),
                row(
                        ApiKeys.UNREGISTER_BROKER,
                        new UnregisterBrokerRequestData().setBrokerId(99),
                        "ALTER CLUSTER kafka-cluster"),
                row(
                        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                        new DescribeUserScramCredentialsRequestData().setUsers(null),
                        "DESCRIBE CLUSTER kafka-cluster"),
                row(
                        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                        new AlterUserScramCredentialsRequestData()
                                .setDeletions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                        .setName("absent")
                                        .setMechanism((byte) 1))),
                        "ALTER CLUSTER kafka-cluster"),
                row(ApiKeys.CREATE_DELEGATION_TOKEN, new CreateDelegationTokenRequestData()),
                row(
                        ApiKeys.CREATE_DELEGATION_TOKEN,
                        new CreateDelegationTokenRequestData()
                                .setOwnerPrincipalType("User")
                                .setOwnerPrincipalName("ann"),
                        "CREATE_TOKENS USER User:ann"),
                row(ApiKeys.RENEW_DELEGATION_TOKEN, new RenewDelegationTokenRequestData()),
                row(ApiKeys.EXPIRE_DELEGATION_TOKEN, new ExpireDelegationTokenRequestData()),
                filteredRow(
                        "principalName='root'",
                        ApiKeys.DESCRIBE_DELEGATION_TOKEN,
                        new DescribeDelegationTokenRequestData().setOwners(null),
                        "DESCRIBE_TOKENS USER User:root"),
                filteredRow(
                        "principalName='root'",
                        ApiKeys.DESCRIBE_DELEGATION_TOKEN,
                        new DescribeDelegationTokenRequestData().setOwners(null),
                        "DESCRIBE DELEGATION_TOKEN *"),
                row(
                        ApiKeys.DESCRIBE_ACLS,
                        new DescribeAclsRequestData()
                                .setResourceTypeFilter((byte) 1)
                                .setPatternTypeFilter((byte) 1)
                                .setOperation((byte) 1)
                                .setPermissionType((byte) 1),
                        "DESCRIBE CLUSTER kafka-cluster"),
                row(
                        ApiKeys.CREATE_ACLS,
                        new CreateAclsRequestData()
                                .setCreations(List.of(new CreateAclsRequestData.AclCreation()
                                        .setResourceType((byte) 2)
                                        .setResourceName("x")
                                        .setResourcePatternType((byte) 3)
                                        .setPrincipal("User:x")
                                        .setHost("*")
                                        .setOperation((byte) 3)
                                        .setPermissionType((byte) 3))),
                        "ALTER CLUSTER kafka-cluster"),
                row(
                        ApiKeys.DELETE_ACLS,
                        new DeleteAclsRequestData()
                                .setFilters(List.of(new DeleteAclsRequestData.DeleteAclsFilter()
                                        .setResourceTypeFilter((byte) 2)
                                        .setResourceNameFilter("x")
                                        .setPatternTypeFilter((byte) 3)
                                        .setOperation((byte) 1)
                                        .setPermissionType((byte) 1))),
                        "ALTER CLUSTER kafka-cluster"));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aRequestNeedsItsPermissions(Row row) throws IOException {
        if (!row.required().isEmpty()) {
            assertThat(isAllowed(row, "User:nobody")).as("without permissions").isFalse();
            // With all permissions but one.
            for (String missing : row.required()) {
                if (row.required().size() > 1) {
                    List<String> others = new ArrayList<>(row.required());
                    others.remove(missing);
                    assertThat(isAllowed(row, userWith(row, others)))
                            .as("without %s", missing)
                            .isFalse();
                }
            }
        }
        assertThat(isAllowed(row, userWith(row, row.required())))
                .as("with the minimum permissions")
                .isTrue();
        if (row.visible() == null || !row.visible().contains("Operations")) {
            assertThat(isAllowed(row, "User:root")).as("as administrator").isTrue();
        }
    }

    /** Returns a new user with exactly these permissions. */
    private static String userWith(Row row, List<String> permissions) {
        String user = row.api() + "-" + Math.abs(permissions.hashCode());
        broker.access()
                .allow(
                        user,
                        permissions.stream()
                                .map(permission -> permission.split(" "))
                                .map(permission -> new Wish(permission[0], permission[1], permission[2]))
                                .toList());
        return "User:" + user;
    }

    private static boolean isAllowed(Row row, String principal) throws IOException {
        return isAllowed(broker, row, principal);
    }

    static boolean isAllowed(BrokerServer broker, Row row, String principal) throws IOException {
        try (WireClient client = connectAs(broker, principal)) {
            String response =
                    client.call(row.api(), version(row.api()), row.request()).toString();
            return !AUTHORIZATION_ERROR.matcher(response).find()
                    && (row.visible() == null || response.contains(row.visible()));
        }
    }

    /** Returns the newest version that identifies topics by name, as the rows do. */
    static short version(ApiKeys api) {
        return switch (api) {
            case PRODUCE, FETCH -> 12;
            case OFFSET_COMMIT, OFFSET_FETCH -> 9;
            case INIT_PRODUCER_ID -> 4;
            case TXN_OFFSET_COMMIT -> 5;
            default -> api.latestVersion(false);
        };
    }

    @Test
    void thereIsARowForEveryRequestThatIsServed() throws IOException {
        Map<ApiKeys, Long> counted = new EnumMap<>(ApiKeys.class);
        rows().forEach(row -> counted.merge(row.api(), 1L, Long::sum));
        try (WireClient root = connectAs(broker, "User:root")) {
            ApiVersionsResponseData served = (ApiVersionsResponseData) root.call(
                    ApiKeys.API_VERSIONS,
                    3,
                    new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1"));
            assertThat(served.apiKeys().stream().map(api -> ApiKeys.forId(api.apiKey())))
                    .isNotEmpty()
                    .allMatch(counted::containsKey);
        }
    }

    private static CreateTopicsRequestData createTopics(String name) {
        return new CreateTopicsRequestData()
                .setTimeoutMs(1000)
                .setTopics(new CreateTopicsRequestData.CreatableTopicCollection(
                        List.of(new CreateTopicsRequestData.CreatableTopic()
                                        .setName(name)
                                        .setNumPartitions(1)
                                        .setReplicationFactor((short) 1))
                                .iterator()));
    }

    private static InitProducerIdRequestData initProducerId(String id) {
        return new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(1000);
    }

    private static OffsetCommitRequestData offsetCommit() {
        return new OffsetCommitRequestData()
                .setGroupId(GROUP)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(
                                new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(0)))));
    }

    private static TxnOffsetCommitRequestData txnOffsetCommit() {
        return new TxnOffsetCommitRequestData()
                .setTransactionalId(ID)
                .setGroupId(GROUP)
                .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()))));
    }

    private static WriteTxnMarkersRequestData writeTxnMarkers() {
        return new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WriteTxnMarkersRequestData.WritableTxnMarker()
                        .setProducerId(99)
                        .setTopics(List.of(new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                                .setName("absent")
                                .setPartitionIndexes(List.of(0))))));
    }

    private static OffsetDeleteRequestData offsetDelete() {
        return new OffsetDeleteRequestData()
                .setGroupId(GROUP)
                .setTopics(new OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection(
                        List.of(new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                                        .setName(TOPIC)
                                        .setPartitions(
                                                List.of(new OffsetDeleteRequestData.OffsetDeleteRequestPartition()
                                                        .setPartitionIndex(7))))
                                .iterator()));
    }

    private static ProduceRequestData produce() {
        return new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(1000)
                .setTopicData(new ProduceRequestData.TopicProduceDataCollection(List.of(
                                new ProduceRequestData.TopicProduceData()
                                        .setName(TOPIC)
                                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                                .setRecords(MemoryRecords.withRecords(
                                                        Compression.NONE,
                                                        new SimpleRecord("x".getBytes(StandardCharsets.UTF_8)))))))
                        .iterator()));
    }

    private static FetchRequestData fetch() {
        return new FetchRequestData()
                .setMaxWaitMs(0)
                .setSessionEpoch(-1)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(TOPIC)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1000)))));
    }

    private static OffsetForLeaderEpochRequestData offsetForLeaderEpoch() {
        return new OffsetForLeaderEpochRequestData()
                .setReplicaId(-1)
                .setTopics(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection(
                        List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                                        .setTopic(TOPIC)
                                        .setPartitions(List.of(
                                                new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition())))
                                .iterator()));
    }

    private static CreatePartitionsRequestData createPartitions() {
        return new CreatePartitionsRequestData()
                .setTimeoutMs(1000)
                .setValidateOnly(true)
                .setTopics(new CreatePartitionsRequestData.CreatePartitionsTopicCollection(
                        List.of(new CreatePartitionsRequestData.CreatePartitionsTopic()
                                        .setName(TOPIC)
                                        .setCount(2)
                                        .setAssignments(null))
                                .iterator()));
    }

    private static AddPartitionsToTxnRequestData addPartitionsToTxn() {
        return new AddPartitionsToTxnRequestData()
                .setTransactions(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection(
                        List.of(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction()
                                        .setTransactionalId(ID)
                                        .setVerifyOnly(true))
                                .iterator()));
    }

    private static DescribeConfigsRequestData describeConfigs(int type, String name) {
        return new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType((byte) type)
                        .setResourceName(name)
                        .setConfigurationKeys(null)));
    }

    private static IncrementalAlterConfigsRequestData incrementalAlterConfigs(int type, String name) {
        return new IncrementalAlterConfigsRequestData()
                .setValidateOnly(true)
                .setResources(new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection(
                        List.of(new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                                        .setResourceType((byte) type)
                                        .setResourceName(name))
                                .iterator()));
    }

    private static AlterReplicaLogDirsRequestData alterReplicaLogDirs() {
        return new AlterReplicaLogDirsRequestData()
                .setDirs(new AlterReplicaLogDirsRequestData.AlterReplicaLogDirCollection(List.of(
                                new AlterReplicaLogDirsRequestData.AlterReplicaLogDir()
                                        .setPath("/absent")
                                        .setTopics(new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopicCollection(
                                                List.of(new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                                                                .setName(TOPIC)
                                                                .setPartitions(List.of(0)))
                                                        .iterator())))
                        .iterator()));
    }
}
