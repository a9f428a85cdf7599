<pacemaker-result api-version="2.25" request="crm_mon --output-as=xml --include=all">
  <pacemakerd sys_from="pacemakerd" state="running" last_updated="2027-01-02 21:29:33Z"/>
  <summary>
    <stack type="corosync"/>
    <current_dc present="true" version="2.1.5-a3f44794f94" name="n2" id="30663" with_quorum="true" mixed_version="false"/>
    <last_update time="Sat Jan  2 21:29:34 2027"/>
    <last_change time="Sat Jan  2 21:29:00 2027" user="root" client="cibadmin" origin="n1"/>
    <nodes_configured number="2"/>
    <resources_configured number="7" disabled="0" blocked="0"/>
    <cluster_options stonith-enabled="true" symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"/>
  </summary>
  <nodes>
    <node name="n1" id="16487" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="false" resources_running="2" type="member"/>
    <node name="n2" id="30663" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="true" resources_running="3" type="member"/>
  </nodes>
  <resources>
    <resource id="fence-ipmi-n1" resource_agent="stonith:fence_ipmilan" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n2" id="30663" cached="true"/>
    </resource>
    <resource id="fence-ipmi-n2" resource_agent="stonith:fence_ipmilan" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n1" id="16487" cached="true"/>
    </resource>
    <clone id="state-clone" multi_state="true" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="state" resource_agent="ocf:pacemaker:Stateful" role="Unpromoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n1" id="16487" cached="true"/>
      </resource>
      <resource id="state" resource_agent="ocf:pacemaker:Stateful" role="Promoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n2" id="30663" cached="true"/>
      </resource>
    </clone>
    <group id="web" number_resources="3" managed="true" disabled="false">
      <resource id="web-address" resource_agent="ocf:heartbeat:IPaddr2" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n2" id="30663" cached="true"/>
      </resource>
      <resource id="mark" resource_agent="ocf:heartbeat:Dummy" role="Stopped" active="false" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="0"/>
      <resource id="web-service" resource_agent="systemd:nginx" role="Stopped" active="false" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="0"/>
    </group>
  </resources>
  <node_attributes>
    <node name="n1">
      <attribute name="master-state" value="5"/>
    </node>
    <node name="n2">
      <attribute name="master-state" value="10"/>
    </node>
  </node_attributes>
  <node_history>
    <node name="n1">
      <resource_history id="state" orphan="false" migration-threshold="3">
        <operation_history call="19" task="start" rc="0" rc_text="ok" last-rc-change="Sat Jan  2 21:29:03 2027" exec-time="280ms" queue-time="0ms"/>
        <operation_history call="26" task="monitor" rc="0" rc_text="ok" interval="11000ms" last-rc-change="Sat Jan  2 21:29:04 2027" exec-time="83ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="fence-ipmi-n2" orphan="false" migration-threshold="3">
        <operation_history call="20" task="start" rc="0" rc_text="ok" last-rc-change="Sat Jan  2 21:29:03 2027" exec-time="772ms" queue-time="0ms"/>
        <operation_history call="21" task="monitor" rc="0" rc_text="ok" interval="60000ms" last-rc-change="Sat Jan  2 21:29:04 2027" exec-time="451ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="mark" orphan="false" migration-threshold="3">
        <operation_history call="25" task="probe" rc="2" rc_text="invalid parameter" last-rc-change="Sat Jan  2 21:29:04 2027" exec-time="9ms" queue-time="0ms"/>
        <operation_history call="25" task="probe" rc="2" rc_text="invalid parameter" last-rc-change="Sat Jan  2 21:29:04 2027" exec-time="9ms" queue-time="0ms"/>
      </resource_history>
    </node>
    <node name="n2">
      <resource_history id="fence-ipmi-n1" orphan="false" migration-threshold="3">
        <operation_history call="19" task="start" rc="0" rc_text="ok" last-rc-change="Sat Jan  2 21:29:02 2027" exec-time="936ms" queue-time="0ms"/>
        <operation_history call="21" task="monitor" rc="0" rc_text="ok" interval="60000ms" last-rc-change="Sat Jan  2 21:29:04 2027" exec-time="373ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="state" orphan="false" migration-threshold="3">
        <operation_history call="27" task="promote" rc="0" rc_text="ok" last-rc-change="Sat Jan  2 21:29:04 2027" exec-time="163ms" queue-time="0ms"/>
        <operation_history call="29" task="monitor" rc="8" rc_text="promoted" interval="10000ms" last-rc-change="Sat Jan  2 21:29:05 2027" exec-time="122ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="web-address" orphan="false" migration-threshold="3">
        <operation_history call="30" task="start" rc="0" rc_text="ok" last-rc-change="Sat Jan  2 21:29:04 2027" exec-time="262ms" queue-time="0ms"/>
        <operation_history call="35" task="monitor" rc="0" rc_text="ok" interval="10000ms" last-rc-change="Sat Jan  2 21:29:05 2027" exec-time="136ms" queue-time="0ms"/>
      </resource_history>
      <resource_history id="mark" orphan="false" migration-threshold="3">
        <operation_history call="28" task="probe" rc="2" rc_text="invalid parameter" last-rc-change="Sat Jan  2 21:29:04 2027" exec-time="16ms" queue-time="0ms"/>
        <operation_history call="28" task="probe" rc="2" rc_text="invalid parameter" last-rc-change="Sat Jan  2 21:29:04 2027" exec-time="16ms" queue-time="0ms"/>
      </resource_history>
    </node>
  </node_history>
  <status code="0" message="OK"/>
</pacemaker-result>
